using System.Text;
using Akka.Smr.Coordination.Model;
using Google.Protobuf;
using Result = Akka.Smr.Coordination.Protos.Compare.Types.CompareResult;
using Target = Akka.Smr.Coordination.Protos.Compare.Types.CompareTarget;

namespace Akka.Smr.Coordination.Keys;

/// <summary>A condition of a transaction. If all conditions hold, the transaction runs its first list of operations.</summary>
public sealed class KeyCondition
{
    private KeyCondition(params Protos.Compare[] compares) => Compares = compares;

    /// <summary>The comparisons, all of which must hold.</summary>
    internal IReadOnlyList<Protos.Compare> Compares { get; }

    /// <summary>Holds if the key exists.</summary>
    /// <param name="key">The key.</param>
    public static KeyCondition Exists(string key) =>
        new(new Protos.Compare { Key = KeyBytes.Of(key), Target = Target.Create, Result = Result.Greater, CreateRevision = 0 });

    /// <summary>Holds if the key does not exist.</summary>
    /// <param name="key">The key.</param>
    public static KeyCondition Missing(string key) => CreatedAt(key, 0);

    /// <summary>Holds if the key has the given value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    public static KeyCondition HasValue(string key, ReadOnlyMemory<byte> value) =>
        new(new Protos.Compare
        {
            Key = KeyBytes.Of(key),
            Target = Target.Value,
            Result = Result.Equal,
            Value = ByteString.CopyFrom(value.Span)
        });

    /// <summary>Holds if the key has the given text value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, as UTF-8.</param>
    public static KeyCondition HasValue(string key, string value) => HasValue(key, Encoding.UTF8.GetBytes(value));

    /// <summary>Holds if the key was last modified at the given revision. Revision 0 matches a missing key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision.</param>
    public static KeyCondition ModifiedAt(string key, long revision) =>
        new(new Protos.Compare { Key = KeyBytes.Of(key), Target = Target.Mod, Result = Result.Equal, ModRevision = revision });

    /// <summary>Holds if the key was created at the given revision. Revision 0 matches a missing key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision.</param>
    public static KeyCondition CreatedAt(string key, long revision) =>
        new(new Protos.Compare { Key = KeyBytes.Of(key), Target = Target.Create, Result = Result.Equal, CreateRevision = revision });

    /// <summary>Holds if the key was created at the given revision and still belongs to the given session.</summary>
    internal static KeyCondition OwnedBy(string key, long revision, long session) => new(
        CreatedAt(key, revision).Compares[0],
        new Protos.Compare { Key = KeyBytes.Of(key), Target = Target.Lease, Result = Result.Equal, Lease = session });
}
