using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Owns a replica's table files: opens them, writes checkpoints, serves pages, and copies a checkpoint from other members. It blocks on the
/// disk, so it has a dispatcher of its own. The state machine reads the file on its own thread, through a view.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes the files.")]
internal sealed class TablesActor(GroupSettings settings, GroupId group, StorageId owner, bool isOfReplica) : TimerActor
{
    public const string Dispatcher = "akka.smr.dispatchers.tables";

    private static readonly TimeSpan ScrubInterval = TimeSpan.FromMilliseconds(500);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private TableFiles? _files;
    private PageServer _server = null!;
    private PagePuller _puller = null!;
    private (OpenTables Request, IActorRef Machine)? _opening;
    private CopyTables? _copying;
    private int _generation;
    private bool _hasFailed;

    private TableFiles Files => _files!;

    private TableCheck Check => field ??= new(Files);

    /// <summary>Creates the props. The parent gets all reports.</summary>
    /// <param name="settings">The group's settings.</param>
    /// <param name="group">The group that the files belong to.</param>
    /// <param name="owner">The member's storage id.</param>
    /// <param name="isOfReplica">False while a successor is built, because the journal still refers to the earlier group's files.</param>
    public static Props Props(GroupSettings settings, GroupId group, StorageId owner, bool isOfReplica) =>
        Actor.Props.Create(() => new TablesActor(settings, group, owner, isOfReplica)).OnDispatcher(Dispatcher);

    protected override void PreStart() => Guarded(() =>
    {
        _files = new TableFiles(TableStorages.For(Context.System, settings), settings, group, owner);
        _server = new PageServer(Context, Timers, settings, _files);
        _puller = new PagePuller(Context, Timers, settings, group);
        if (isOfReplica)
            _files.DeleteOtherEpochs();
    });

    protected override void PostStop() => _files?.Dispose();

    protected override void OnReceive(object message)
    {
        if (!_hasFailed)
            Guarded(() => Handle(message));

        // A long query or a backup keeps removed values in the file, and no further checkpoint may follow.
        if (!_hasFailed && Files.HasRemovedValues && !Timers.IsTimerActive(Signal.ScrubDue))
            Timers.StartSingleTimer(Signal.ScrubDue, ScrubInterval);
    }

    private void Guarded(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure)
            when (failure is IOException or InvalidDataException or UnauthorizedAccessException or ConfigurationException)
        {
            _hasFailed = true;
            Context.Parent.Tell(new TablesFailed(failure.Message, failure is InvalidDataException));
        }
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case TableCheckpoint checkpoint when checkpoint.Generation >= _generation:
                Write(checkpoint);
                break;
            case SpillChanges spill:
                Sender.Tell(new ChangesSpilled(spill.Spill, Files.Spills.Write(spill)));
                break;
            case DeleteSpill obsolete:
                Files.Spills.Delete(obsolete.Spill);
                break;
            case OpenTables open:
                Files.Spills.DeleteBefore(open.Generation);
                (_opening, _generation) = ((open, Sender), open.Generation);
                Files.Damage ??= open.Damage;
                TryOpen();
                break;
            case CopyTables copy when _opening is null:
                // A file that the state machine has neither opened nor written is left over from something else.
                if (Files.Summary is null)
                    Files.DeleteFile();
                Copy(copy);
                break;
            case CancelTableCopy when _opening is null:
                StopCopying();
                Files.DeleteCopy();
                break;
            case DeleteTableFile:
                Delete();
                break;
            case ReadTablePage request when Decode(request.Position, CopyPosition.Decode) is { } position:
                _server.Serve(request, position, Sender);
                break;
            case TablePageChunk chunk when _puller.OnChunk(chunk) is { } bytes:
                OnPage(Decode(bytes, TablePage.Decode) ?? TablePage.Refusal(PageStatus.Behind));
                break;
            case TableSources sources:
                _puller.OnSources(sources);
                break;
            case PagePuller.Due:
                _puller.OnDue();
                break;
            case PageServer.Expired expired:
                _server.OnExpired(expired);
                break;
            case ScrubNext next:
                Sender.Tell(Check.ReadNext(next));
                break;
            case PinTables pin:
                _server.Add(pin);
                break;
            case ReadPinnedTables read:
                Sender.Tell(_server.Read(read));
                break;
            case UnpinTables unpin:
                _server.Remove(unpin.Pin);
                break;
            case Signal.ScrubDue:
                Files.Scrub();
                break;
            case PurgeFiles purge:
                Files.Scrub();
                purge.Continue(
                    Files.HasRemovedValues ? "A long query or a running backup keeps removed rows in its table file."
                    : Files.HasCopy ? "It is copying the tables from another member." : null);
                break;
            default:
                // An outdated request, or a chunk that completes no page.
                break;
        }
    }

    /// <summary>Decodes another member's bytes. Their defects must not count as defects of this replica's file.</summary>
    private T? Decode<T>(ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, T> decode)
        where T : class
    {
        try
        {
            return decode(bytes);
        }
        catch (Exception invalid) when (invalid is InvalidDataException or IOException)
        {
            _log.Warning("Group {0}: a message about tables from {1} is ignored: {2}", settings.Name, Sender.Path.Address, invalid.Message);
            return null;
        }
    }

    private void Write(TableCheckpoint checkpoint)
    {
        if (checkpoint.IsFirst)
            _server.RemoveAll();
        Files.Write(checkpoint);
        Sender.Tell(new CheckpointWritten(checkpoint.Generation, Files.View));

        // A copy that was interrupted by a restart is not continued if the log has made it unnecessary.
        if (_copying is null)
            Files.DeleteCopy();
    }

    private void Delete()
    {
        _opening = null;
        StopCopying();
        _server.RemoveAll();
        Files.DeleteFile();
        Files.DeleteCopy();
        Sender.Tell(new TableFileDeleted());
    }

    private void TryOpen()
    {
        var (request, machine) = _opening!.Value;
        StopCopying();
        _server.RemoveAll();
        if (Files.Open(request.MinIndex) is { } root)
        {
            _opening = null;
            machine.Tell(new TablesOpened(request.Generation, Files.View, Files.Summary!.At, root));
            return;
        }

        ReportUnusable(hasSource: false);
        Copy(new CopyTables(request.MinIndex, MustBeFull: false));
    }

    private void ReportUnusable(bool hasSource)
    {
        var cause = Files.Damage is { } damage ? $"is corrupt: {damage}"
            : Files.Summary is { } old ? $"ends at entry {old.Index}, but the journal needs entry {_opening!.Value.Request.MinIndex}."
            : "is missing or empty.";
        Context.Parent.Tell(new TablesUnusable($"The table file {Files.Name} {cause}", hasSource));
    }

    private void Copy(CopyTables request)
    {
        var isSameCopy = _puller.IsActive && (_copying!.MustBeFull || !request.MustBeFull);
        _copying = request with { MustBeFull = request.MustBeFull || _copying is { MustBeFull: true } };
        if (isSameCopy)
            return;
        if (_opening is null && !_copying.MustBeFull && Files.Summary?.Index >= request.MinIndex)
            Context.Parent.Tell(new TablesCopied(Files.Summary.Index));
        else
            Continue(Files.Copy(_copying.MustBeFull));
    }

    private void Continue(TableCopy copy)
    {
        if (!(copy.Summary?.Index >= _copying!.MinIndex))
        {
            _puller.Request(copy.Position, _copying.MinIndex);
            return;
        }

        _puller.Stop();
        if (_opening is null)
        {
            Context.Parent.Tell(new TablesCopied(copy.Summary!.Index));
            return;
        }

        Context.Parent.Tell(new ReplacementCopied());
        TryOpen();
    }

    private void OnPage(TablePage page)
    {
        var copy = Files.Copy(_copying!.MustBeFull);
        if (page.Status == PageStatus.Behind)
        {
            _puller.RequestElsewhere(copy.Position, _copying.MinIndex);
            return;
        }

        if (page.Status == PageStatus.Expired)
        {
            _log.Write(
                settings.IsShard ? LogLevel.DebugLevel : LogLevel.InfoLevel,
                "Group {0}: the changes since entry {1} are no longer listed, so all rows are copied; see tables.kept-checkpoints.",
                settings.Name, copy.Position.Since);
            _puller.Request(StartOver(), _copying.MinIndex);
            return;
        }

        try
        {
            copy.Apply(page);
        }
        catch (InvalidDataException invalid)
        {
            _log.Warning(
                "Group {0}: the copy of the tables from {1} starts again: {2}", settings.Name, Sender.Path.Address, invalid.Message);
            _puller.RequestElsewhere(StartOver(), _copying.MinIndex);
            return;
        }

        if (_opening is not null)
            ReportUnusable(hasSource: true);
        Continue(copy);
    }

    private CopyPosition StartOver()
    {
        _copying = _copying! with { MustBeFull = true };
        Files.DeleteCopy();
        return Files.Copy(mustBeFull: true).Position;
    }

    private void StopCopying()
    {
        _puller.Stop();
        _copying = null;
    }

    private enum Signal
    {
        ScrubDue,
    }
}
