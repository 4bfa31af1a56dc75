/** The stored size of one queue's dead letters. Changing it changes the log format (N-6). */
export const deadLetterBytesMax = 1024 * 1024 * 1024;
