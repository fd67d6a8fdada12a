using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Hashes;

/// <summary>The result of comparing a replica's state with the leader's hashes.</summary>
[ExtensionApi]
internal enum StateMatch
{
    Equal,

    /// <summary>No difference was found, but the types differ so that this replica cannot reproduce some of the hashes.</summary>
    Incomplete,
    Different,
}
