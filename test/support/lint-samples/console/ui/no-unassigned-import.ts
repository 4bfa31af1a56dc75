// Rejected by: import/no-unassigned-import
import 'react';
