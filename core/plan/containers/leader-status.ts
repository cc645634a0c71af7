/** The one request that the proxy at leader.mesos answers itself. */
export const leaderStatusPath = "/mesos-matrix/leader";
