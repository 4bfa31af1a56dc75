import { testNext } from './next-suite.ts';

testNext('14.2.35', '18.3.1');
