using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// Checks, derives and encodes the metadata of a command. Its dictionaries are immutable and ordered by key. See <c>Metadata</c> in
/// <c>aggregates.proto</c>.
/// </summary>
internal static class CallMetadata
{
    /// <summary>The number of the metadata's field in every message that has one.</summary>
    public const int Field = 1100;

    /// <summary>The limit of a caller's keys and values in UTF-8. Every event of the command repeats them.</summary>
    public const int MaxBytes = 1024;

    /// <summary>The key of the entry that names the command which has started a timer or an effect.</summary>
    public const string Causation = "causation";

    private const string TraceParent = "traceparent";

    private static readonly ImmutableSortedDictionary<string, string> Empty =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The value that users see for no metadata.</summary>
    public static IReadOnlyDictionary<string, string> None => ImmutableDictionary<string, string>.Empty;

    /// <summary>Returns a copy with further entries, which replace those with the same key.</summary>
    public static IReadOnlyDictionary<string, string> Merge(
        IReadOnlyDictionary<string, string>? metadata, IEnumerable<KeyValuePair<string, string>> entries) =>
        Sorted(metadata).SetItems(entries);

    /// <summary>Returns the reason to reject a caller's metadata; null if it is valid.</summary>
    public static (SmrRejection Reason, string Detail)? ProblemOf(IReadOnlyDictionary<string, string> metadata)
    {
        var bytes = 0L;
        foreach (var (key, value) in metadata)
        {
            var problem = key.Length == 0 ? "A key of the metadata is empty. Give each entry a name."
                : (string?)value is null ? $"The metadata \"{key}\" is null. Omit the entry, or pass an empty text."
                : Identifiers.Problem(key, "metadata key") ?? Identifiers.Problem(value, $"metadata \"{key}\"");
            if (problem is not null)
                return (SmrRejection.NotSerializable, problem);

            // Metadata that is passed on from an event or an effect must fit too, and has the entries that were added for its caller.
            if (!IsAutomatic(key, value!))
                bytes += Encoding.UTF8.GetByteCount(key) + Encoding.UTF8.GetByteCount(value!);
        }

        return bytes <= MaxBytes
            ? null
            : (SmrRejection.TooLarge, $"The metadata has {bytes} bytes, but the limit is {MaxBytes}. Put larger data into the event.");
    }

    /// <summary>Adds the current activity, unless the caller has named a trace. Returns null if there is no entry.</summary>
    public static IReadOnlyDictionary<string, string>? WithTrace(IReadOnlyDictionary<string, string>? metadata) =>
        Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id } && metadata?.ContainsKey(TraceParent) != true
            ? Sorted(metadata).Add(TraceParent, id)
            : metadata is { Count: > 0 } ? metadata : null;

    public static IReadOnlyDictionary<string, string> CausedBy(IReadOnlyDictionary<string, string> metadata, string cause) =>
        Sorted(metadata).SetItem(Causation, cause);

    /// <summary>
    /// Returns the entries for the command of a timer or of an effect's result; null for none. The trace is left out, because it has
    /// usually ended long before.
    /// </summary>
    public static IReadOnlyDictionary<string, string>? Inherited(IReadOnlyDictionary<string, string>? metadata) =>
        metadata is null ? null : Sorted(metadata).Remove(TraceParent);

    public static void Write(ref ProtoWriter writer, IReadOnlyDictionary<string, string>? metadata)
    {
        if (metadata is not { Count: > 0 })
            return;
        var outer = writer.Begin(Field);
        foreach (var (key, value) in Sorted(metadata))
        {
            var inner = writer.Begin(1);
            writer.String(1, key);
            writer.String(2, value);
            writer.End(inner);
        }

        writer.End(outer);
    }

    /// <summary>Reads the content of the <see cref="Field"/>.</summary>
    public static IReadOnlyDictionary<string, string> Read(ReadOnlyMemory<byte> bytes)
    {
        var entries = Empty.ToBuilder();
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1 && ReadEntry(reader.Message()) is var (key, value))
                entries[key] = value;
        }

        return entries.ToImmutable();
    }

    private static bool IsAutomatic(string key, string value) => key is TraceParent or Causation && value.Length <= MaxBytes;

    private static ImmutableSortedDictionary<string, string> Sorted(IReadOnlyDictionary<string, string>? metadata) =>
        metadata?.ToImmutableSortedDictionary(StringComparer.Ordinal) ?? Empty;

    private static (string Key, string Value) ReadEntry(ProtoReader reader)
    {
        var (key, value) = ("", "");
        while (reader.Next())
        {
            if (reader.Field == 1)
                key = reader.String();
            else if (reader.Field == 2)
                value = reader.String();
        }

        return (key, value);
    }
}
