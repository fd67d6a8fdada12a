using System.Text;

namespace Akka.Smr.Coordination.Keys;

/// <summary>A key with its value at one revision.</summary>
public sealed class KeyEntry
{
    /// <summary>The key.</summary>
    public required string Key { get; init; }

    /// <summary>Its value; empty for a deleted one.</summary>
    public required ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The value as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Value.Span);

    /// <summary>The revision that created it.</summary>
    public long CreateRevision { get; init; }

    /// <summary>The revision that changed it last, or deleted it. As it grows with every change, it is a fencing token.</summary>
    public long ModRevision { get; init; }

    /// <summary>How often it was put since it was created; 0 for a deleted one.</summary>
    public long Version { get; init; }

    /// <summary>The session with which it goes; 0 for none.</summary>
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
