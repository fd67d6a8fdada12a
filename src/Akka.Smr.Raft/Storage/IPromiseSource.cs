using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Storage;

/// <summary>Provides the promises that each record repeats.</summary>
internal interface IPromiseSource
{
    /// <summary>Returns the promises of a record after which the stored log ends at an index.</summary>
    LogPromises PromisesAt(LogIndex written);
}
