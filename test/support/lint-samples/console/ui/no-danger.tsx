// Rejected by: react/no-danger
export const sample = <p dangerouslySetInnerHTML={{ __html: '<b>key</b>' }} />;
