/** The limits of `Admin.SampleTraffic`. */

/** Well within `deadlineMsMax`. */
export const trafficSampleMsMax = 30_000;
export const trafficPrefixPartsMax = 16;
