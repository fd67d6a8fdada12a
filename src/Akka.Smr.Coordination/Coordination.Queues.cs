using Akka.Smr.Coordination.Queues;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    /// <summary>Returns a work queue. Each item is processed by one consumer at a time until it is completed.</summary>
    /// <param name="name">The name of the queue, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon the item of an unresponsive consumer is redelivered; null for the configured defaults.
    /// </param>
    public ClusterQueue Queue(string name, SessionOptions? options = null) =>
        new(this, name, CreateSessionQueue(name, ".takers/", options));
}
