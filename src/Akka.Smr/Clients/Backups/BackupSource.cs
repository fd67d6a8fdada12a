using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients.Backups;

/// <summary>
/// The caller's side of one attempt to back up one group: it takes a replica through the <see cref="BackupStep"/>s and copies the data.
/// A step that fails throws <see cref="SmrRejectedException"/>.
/// </summary>
internal sealed class BackupSource(SmrClient client, long id, bool withEvents, CancellationToken cancellationToken)
{
    private const string SlowCut =
        " The leader answers once it has applied the backup's commands. If its handlers lag, reduce the load or raise request-timeout.";

    // The last reply, which names the replica and holds the token or cursor for the next request.
    private BackupPart? _last;
    private BackupPart? _first;
    private bool _isConfirmed = true;
    private bool _hasPaused;
    private bool _isReleased;

    public string Group => client.Group;

    /// <inheritdoc cref="ReadBackup.Archived" />
    public ArchivePosition? Archived { get; init; }

    /// <inheritdoc cref="BackupPart.IsIncrement" />
    public bool IsIncrement => _first!.IsIncrement;

    /// <inheritdoc cref="BackupPart.ContradictsArchive" />
    public bool ContradictsArchive => _first!.ContradictsArchive;

    public BackupHeader Header => BackupHeader.Read(_first!.Bytes, out _);

    public long TotalBytes => SnapshotBytes + Contents.LogBytes + Contents.EventBytes;

    private BackupContents Contents => _first!.Contents!;

    private long SnapshotBytes => Header.Snapshot.Length;

    /// <summary>Asks the leader for the group's id, the end of its log, and whether it remembers the cut of a segment.</summary>
    public static async Task<BackupPart> Identify(SmrClient client, ArchiveSegment? segment, CancellationToken cancellationToken)
    {
        var position = new ArchivePosition(segment?.History ?? 0, Segment: Convert.ToUInt32(segment?.Id, 16));
        var source = new BackupSource(client, id: 0, withEvents: false, cancellationToken) { Archived = position };
        await source.Take(CutStep.Prepare).ConfigureAwait(false);
        return source._last!;
    }

    /// <summary>Pins the data of any replica: up to a confirmed index, or its whole log.</summary>
    public async Task Open(bool isConfirmed)
    {
        _isConfirmed = isConfirmed;
        _first = await Ask(BackupStep.Read, isConfirmed ? default : BackupCursor.StartFromLocalState).ConfigureAwait(false);
        if (_first.Contents is null)
            throw RefuseOutdated();
    }

    /// <summary>Takes the group's leader through a step of a cut. The last step pins its data.</summary>
    public async Task Take(CutStep step)
    {
        _hasPaused |= step == CutStep.Pause;
        if (step == CutStep.Cut)
        {
            _last = _hasPaused ? _last : _last! with { Token = 0 };
            _first = await Ask(BackupStep.Cut).ConfigureAwait(false);
        }
        else if ((await Ask(step == CutStep.Pause ? BackupStep.Pause : BackupStep.Prepare).ConfigureAwait(false)).Token == 0
            || (step == CutStep.Prepare && Archived is not null && _last!.Group == default))
        {
            throw RefuseOutdated();
        }
    }

    /// <summary>Asks the followers to keep the log that the archive lacks, because any of them may be the next leader.</summary>
    public void RetainOnFollowers()
    {
        // Only the header of an increment has the current members.
        var members = IsIncrement ? Header.Snapshot.Configuration.Members.ToArray() : [];
        foreach (var address in members.Where(static member => !member.IsWitness).Select(MemberNames.AddressOf).Except([_last!.Address]))
            _ = client.AskForBackup(Request(BackupStep.Renew, default), address, CancellationToken.None);
    }

    public void Renew() => Notify(BackupStep.Renew);

    public void Release()
    {
        Notify(BackupStep.Release);
        _isReleased = true;
    }

    /// <summary>Copies the pinned data, reports the size of each part, and returns the group's entry for the manifest.</summary>
    public async Task<ManifestGroup> CopyTo(BackupArchiveWriter writer, Action<int> copied)
    {
        var snapshot = await CopySection(writer, SnapshotBytes, copied).ConfigureAwait(false);
        var log = await CopySection(writer, Contents.LogBytes, copied).ConfigureAwait(false);
        var events = await CopyEvents(writer, copied).ConfigureAwait(false);
        var tables = _last!.Next.IsEmpty ? null : await CopySection(writer, length: null, copied).ConfigureAwait(false);
        _last = _last with { Next = _first!.Receipts };
        var receipts = _last.Next.IsEmpty ? null : await CopySection(writer, length: null, _ => copied(0)).ConfigureAwait(false);
        Release();
        return new ManifestGroup(Group, _first.Bytes.ToArray(), Contents.Term, _isConfirmed, Contents.LastEvent, snapshot, log, events)
        {
            FirstChunk = Contents.FirstChunk,
            Chunks = Contents.Chunks,
            Tables = tables,
            Receipts = receipts,
            IsIncrement = IsIncrement,
            Ancestry = _first.Ancestry.IsEmpty ? null : _first.Ancestry.ToArray(),
        };
    }

    /// <summary>Copies the chunks of events. Their announced size lacks the events' unset members, so the cursor shows their end.</summary>
    private async Task<BackupSection> CopyEvents(BackupArchiveWriter writer, Action<int> copied)
    {
        var left = Contents.EventBytes;
        while (BackupCursor.TryDecode(_last!.Next) is { Stage: BackupStage.Events })
        {
            var bytes = (await Ask(BackupStep.Read, _last.Next).ConfigureAwait(false)).Bytes;
            await writer.Append(bytes).ConfigureAwait(false);
            copied(bytes.Length);
            left -= bytes.Length;
        }

        return left <= 0
            ? await writer.EndSection().ConfigureAwait(false)
            : throw new SmrRejectedException(
                SmrRejection.Unavailable, $"Cannot back up {Group}: the events that {_last.Address} sent lack at least {left} bytes.");
    }

    /// <summary>Copies parts until a section has its length, or all remaining parts if the length is unknown.</summary>
    private async Task<BackupSection> CopySection(BackupArchiveWriter writer, long? length, Action<int> copied)
    {
        for (var left = length ?? long.MaxValue; left > 0 && !_last!.Next.IsEmpty;)
        {
            var bytes = (await Ask(BackupStep.Read, _last.Next).ConfigureAwait(false)).Bytes;
            await writer.Append(bytes).ConfigureAwait(false);
            left -= bytes.Length;
            copied(bytes.Length);
        }

        var section = await writer.EndSection().ConfigureAwait(false);
        return length is null || section.Bytes == length
            ? section
            : throw new SmrRejectedException(
                SmrRejection.Unavailable, $"Cannot back up {Group}: {_last!.Address} sent {section.Bytes} bytes instead of {length}.");
    }

    private async Task<BackupPart> Ask(BackupStep step, ReadOnlyMemory<byte> cursor = default)
    {
        var result = await client.AskForBackup(Request(step, cursor), _last?.Address, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        var remedy = step == BackupStep.Cut && result.Code == ReasonCode.NoAnswer ? SlowCut : "";
        return _last = result.IsDone ? result.Value! : throw new SmrRejectedException(
            result.Outcome == SmrOutcome.Rejected ? result.Rejection : SmrRejection.Unavailable,
            $"Cannot back up {Group}. {result.Detail}{remedy}");
    }

    private SmrRejectedException RefuseOutdated()
    {
        // The replica has pinned nothing, and may take a release for the start of another backup.
        _isReleased = true;
        return new(SmrRejection.NotHandled, $"Cannot back up {Group}. {FeatureLevels.DescribeOutdated(_last!.Address)}");
    }

    // The reply does not matter: a pause and a pin also end by themselves.
    private void Notify(BackupStep step)
    {
        if (_last is not null && !_isReleased)
            _ = client.AskForBackup(Request(step, default), _last.Address, CancellationToken.None);
    }

    private ReadBackup Request(BackupStep step, ReadOnlyMemory<byte> cursor) =>
        new(cursor) { Step = step, Id = id, Token = _last?.Token ?? 0, WithEvents = withEvents, WithTables = true, Archived = Archived };
}
