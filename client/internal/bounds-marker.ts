/** Marks a `Kv` that sends the bounds of `increment`. An adapter may get a client before 0.5.0, which drops them. */
export const sendsBounds = Symbol.for('kvorum.sendsBounds');
