using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Chain;

/// <summary>
/// A parsed block. Its log entries are its timers, its commands and its change of version, in this order. A block that raises the
/// feature level has only that entry.
/// </summary>
internal sealed class Block
{
    public Block(ReadOnlySpan<byte> bytes)
    {
        Content = Wire.Block.Parser.ParseFrom(bytes);
        if (bytes.Length > Limits.BlockBytes || Content.Items.Count > Limits.BlockRequests)
            throw new InvalidDataException("The block is too large.");
        FeatureLevel = Content.Announcements.Min(static announcement => (int?)announcement.Level);
        Items = FeatureLevel is not null ? []
            : [.. Content.Items.Select(static item => (new SignedRequest(item.Request ?? new()), item.Refused))];
    }

    /// <summary>
    /// The item of a block that raises the level. Version 1.2.0 would ignore the announcements in a decided block, and apply another entry.
    /// It cannot parse this request, so it halts before it stores the block, and resumes after its upgrade.
    /// </summary>
    public static Wire.Block.Types.Item LevelMarker => new() { Request = new() { Content = ByteString.CopyFrom(0) } };

    public Wire.Block Content { get; }

    /// <summary>The level to which the block raises the group; null for any other block.</summary>
    public int? FeatureLevel { get; }

    public IReadOnlyList<(SignedRequest Request, bool IsRefused)> Items { get; }

    public Wire.SignedRoster? Amendment => Items is [var only] ? only.Request.Amendment : null;

    /// <summary>At least one, so that queries see the block's time.</summary>
    public int EntryCount => Math.Max(1, Content.Timers + Of(Wire.RequestKind.Command).Count() + (Content.Version > 0 ? 1 : 0));

    public IEnumerable<(SignedRequest Request, bool IsRefused)> Of(Wire.RequestKind kind) => Items.Where(item => item.Request.Kind == kind);

    public Entry[] ToEntries(long lastIndex, long genesisTime)
    {
        var first = lastIndex - EntryCount + 1;
        return
        [
            .. Payloads().DefaultIfEmpty((EntryKind.Noop, [])).Select((entry, i) => new Entry(
                new EntryId(new LogIndex(first + i), ExternalOrder.Term),
                entry.Item1, Content.Time - genesisTime, Content.Time, entry.Item2)),
        ];
    }

    private IEnumerable<(EntryKind, byte[])> Payloads()
    {
        for (var i = 0; i < Content.Timers; i++)
            yield return (EntryKind.TimeDue.Strict, []);
        foreach (var (signed, isRefused) in Of(Wire.RequestKind.Command))
        {
            var request = signed.Content;
            var session = ExternalOrder.SessionOf(request.Signer, request.Session.Span);
            var command = new SessionCommand(0, session, request.Sequence, request.Sequence - 1, request.Body.Memory);

            // No state machine handles null, so the session records that this command is invalid.
            yield return isRefused
                ? (EntryKind.SessionCommand, (command with { Body = UserPayload.NullPayload }).Encode())
                : (EntryKind.VettedSessionCommand.Strict, command.Encode());
        }

        if (Content.Version > 0)
            yield return (EntryKind.MachineVersion, VersionChange.Encode(Content.Version));
        if (FeatureLevel is { } level)
            yield return (EntryKind.FeatureLevel, VersionChange.Encode(level));
    }
}
