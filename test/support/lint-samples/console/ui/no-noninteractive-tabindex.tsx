// Rejected by: jsx-a11y/no-noninteractive-tabindex
export const sample = <p tabIndex={0}>text</p>;
