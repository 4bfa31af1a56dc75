import { testNext } from './next-suite.ts';

testNext('16.5.3', '19.3.1');
