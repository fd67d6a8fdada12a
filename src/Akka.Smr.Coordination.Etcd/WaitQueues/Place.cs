using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.WaitQueues;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Etcd.WaitQueues;

/// <summary>A place in a line.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Revision">That of the key's creation, which no other place ever has.</param>
/// <param name="Lease">With which it goes.</param>
internal sealed record Place(ByteString Key, long Revision, long Lease)
{
    /// <summary>Whether a key is this place, and not another one under the same name.</summary>
    public bool IsAt(KeyValue key) => key.Key == Key && key.CreateRevision == Revision && Participant.Is(key);
}
