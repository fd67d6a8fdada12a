using System.Text;

namespace Akka.Smr.Coordination.Keys;

/// <summary>A key with its value at one revision.</summary>
public sealed class KeyEntry
{
    /// <summary>The key.</summary>
    public required string Key { get; init; }

    /// <summary>The value; empty for a deleted key.</summary>
    public required ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The value as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Value.Span);

    /// <summary>The revision at which the key was created.</summary>
    public long CreateRevision { get; init; }

    /// <summary>
    /// The revision at which the key was last modified or deleted. It increases with every change, so it can serve as a fencing token.
    /// </summary>
    public long ModRevision { get; init; }

    /// <summary>The number of puts since the key was created; 0 for a deleted key.</summary>
    public long Version { get; init; }

    /// <summary>The id of the session that owns the key; 0 for none.</summary>
    public long Session { get; init; }

    internal static KeyEntry Of(Protos.KeyValue found) => new()
    {
        Key = found.Key.ToStringUtf8(),
        Value = found.Value.Memory,
        CreateRevision = found.CreateRevision,
        ModRevision = found.ModRevision,
        Version = found.Version,
        Session = found.Lease,
    };
}
