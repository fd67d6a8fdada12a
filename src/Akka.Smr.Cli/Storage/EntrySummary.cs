using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Cli.Storage;

/// <summary>A log entry, as far as it can be interpreted without the application's types and serializers.</summary>
/// <param name="Index">The entry's index.</param>
/// <param name="Term">The entry's term.</param>
/// <param name="At">The wall-clock time of the leader that logged it.</param>
/// <param name="Kind">The kind of entry.</param>
/// <param name="Checksum">The entry's hash, as the route <c>log</c> shows it.</param>
/// <param name="Session">The session and the sequence number of a command, and the hash of its idempotency key; null for none.</param>
/// <param name="Content">A command's JSON or serializer, a configuration's members or a feature level; null for other entries.</param>
/// <param name="Payload">The stored bytes.</param>
internal sealed record EntrySummary(
    long Index, long Term, DateTimeOffset At, string Kind, string Checksum, string? Session, string? Content, ReadOnlyMemory<byte> Payload)
{
    // The header of Akka.NET's own JSON, and the size of a header without its manifest; see UserPayload.
    private static ReadOnlySpan<byte> AkkaJson => [1, 1, 0, 0, 0, 0, 0];

    public static DateTimeOffset TimeOf(Entry entry) => new(Math.Clamp(entry.UtcTicks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);

    public static EntrySummary Of(Entry entry)
    {
        var (session, content) = Interpret(entry);
        return new EntrySummary(
            entry.Index.Value, entry.Term.Value, TimeOf(entry), entry.Kind.ToString(),
            entry.Hash.ToString("x16", CultureInfo.InvariantCulture), session, content, entry.Payload);
    }

    private static (string? Session, string? Content) Interpret(Entry entry)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.Configuration)
            return (null, string.Join(", ", ReplicaSummary.NamesOf(ConfigurationCodec.TryDecode(entry.Payload.Span))));
        if (kind == EntryKind.FeatureLevel && VersionChange.TryDecode(entry.Payload.Span, out var level))
            return (null, FeatureLevels.Show(level));
        if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
            return (null, Describe(entry.Payload.Span));
        if ((kind != EntryKind.SessionCommand && kind != EntryKind.VettedSessionCommand)
            || !SessionCommand.TryDecode(entry.Payload, out var sent))
            return default;
        var session = sent.Name.IsEmpty ? $"{sent.SessionId}" : Encoding.UTF8.GetString(sent.Name.Span);
        var key = KeyedPayload.TryDecode(sent.Body) is { } keyed ? $" key {keyed.Key:x32}" : "";
        return ($"{session} #{sent.Sequence}{key}", Describe(KeyedPayload.CommandOf(sent.Body).Span));
    }

    private static string? Describe(ReadOnlySpan<byte> payload)
    {
        var head = UserPayload.HeadOf(payload);
        if (UserPayload.JsonOf(payload) is [_, ..] json)
            return Encoding.UTF8.GetString(json);
        if (head.SequenceEqual(AkkaJson))
            return Encoding.UTF8.GetString(payload[head.Length..]);
        return head.Length < AkkaJson.Length
            ? null
            : $"serializer {BinaryPrimitives.ReadInt32LittleEndian(head[1..])} {Encoding.UTF8.GetString(head[AkkaJson.Length..])}".Trim();
    }
}
