using Akka.Smr.Coordination.Elections;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    /// <summary>
    /// Returns an election that chooses one leader among its candidates. Its keys are <c>NAME/SESSION</c>, like those of <c>etcdctl elect
    /// NAME</c>.
    /// </summary>
    /// <param name="name">The name of the election, shared by all candidates and observers.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive leader is replaced; null for the configured defaults.
    /// </param>
    public Election Election(string name, SessionOptions? options = null) => new(this, name, CreateSessionQueue(name, "/", options));
}
