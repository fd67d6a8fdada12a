using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Computes the hash by which <c>etcdctl endpoint hashkv</c> compares members.</summary>
internal static class KeyHash
{
    /// <summary>Hashes the nearest replica's entries at a revision. It reads pages, so that the replica keeps applying commands.</summary>
    public static async Task<uint> At(GroupStore store, long revision, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var rest = new RangeRequest { Key = KeyBytes.Zero, RangeEnd = KeyBytes.Zero, Revision = revision, Serializable = true };
        rest.MaxBytes = store.PageBytes;
        while (true)
        {
            var page = await store.Query<RangeResponse>(rest, allowStale: true, cancellationToken).ConfigureAwait(false);
            foreach (var entry in page.Kvs)
                hash.AppendData(entry.ToByteArray());
            if (!page.More)
                return BinaryPrimitives.ReadUInt32LittleEndian(hash.GetHashAndReset());
            rest.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }
}
