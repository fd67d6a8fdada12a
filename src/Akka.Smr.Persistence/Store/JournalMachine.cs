using Akka.Actor;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// The journal as a replicated actor. It passes the messages of journal.proto to the classes that store and read the rows. Payloads stay
/// bytes, so a member needs none of the application's types.
/// </summary>
[StateMachineVersion(2, Since = 1)]
internal sealed class JournalMachine : TableStateMachine
{
    private readonly Dictionary<Type, Func<IMessage, object?>> _commands = [];

    /// <summary>Called by the actor system.</summary>
    public JournalMachine()
        : this(hasRestoreSetting: false)
    {
    }

    /// <summary>Called by the actor system. The argument affects only queries; see <see cref="RestoreHold"/>.</summary>
    public JournalMachine(bool hasRestoreSetting)
    {
        // The log cannot be read without this package's serializer, and the extension may not have been started on this node.
        if (!ActorBase.Context.System.Settings.Config.HasPath("akka.actor.serializers.smr-journal"))
            ActorBase.Context.System.Settings.InjectTopLevelFallback(JournalSettings.Reference);

        var (tables, sweep) = (DeclareTables(), new SweepTimer(Timers));
        var api = new StateMachineApi(this);
        var marks = new OffsetMarks(tables, Apply, () => api.RootId);
        var blobs = new BlobTable(tables, Apply, Timers, sweep);
        var index = new StreamIndex(tables, () => marks.AreStored && api.CommandHas(Feature.SparseJournalIndex));
        var events = new EventTable(tables, index, marks, blobs, sweep);
        var appender = new EventAppender(tables, Apply, marks, index, events, blobs, sweep);
        var snapshots = new SnapshotTable(tables, marks, blobs);
        var importer = new RowImporter(tables, marks, events, snapshots, blobs);
        var archives = new ArchiveTable(tables, marks, events, blobs);
        var pages = new PageReader(tables, index, marks);
        var hold = new RestoreHold(archives, hasRestoreSetting);

        Change<Append>(appender.Append);
        Change<AppendParts>(command => tables.Refusal() ?? appender.Commit(command));
        Change<DeleteEvents>(command => tables.Refusal() ?? marks.LossOf(command.PersistenceId, command.Known)
            ?? events.DeleteTo(command.PersistenceId, command.ToSequenceNr));
        Change<PutSnapshot>(
            command => tables.Refusal(command.WhileClosed) ?? marks.LossOf(command.PersistenceId, command.Known) ?? snapshots.Put(command));
        Change<RemoveSnapshots>(command =>
            tables.Refusal(command.WhileClosed) ?? marks.LossOf(command.Range.PersistenceId, command.Known) ?? snapshots.Remove(command));
        Command<StagePart>(blobs.Stage);
        Command<RunStaged>(staged => RunStaged(staged, blobs));
        Command<Sweep>(_ =>
        {
            events.RemoveDeleted();
            blobs.RemoveDeleted();
            appender.StoreNextPart();
            if (tables.IsSweeping)
                sweep.Start();
            return (object?)null;
        });
        Command<ExpireUploads>(_ => blobs.Expire());
        Query<GetHead>(query => tables.Refusal(query.WhileClosed) ?? (object)tables.Head);
        Query<GetStream>(query => tables.Refusal(query.WhileClosed)
            ?? (object)new StreamRow(marks.Describe(query)) { SourceFilter = importer.State.SourceFilter });
        Query<ReadPage>(
            query => tables.Refusal(query.WhileClosed) ?? marks.LostPosition(query) ?? hold.Refusal(query) ?? (object)pages.Read(query));
        Query<FindSnapshot>(query => tables.Refusal(query.WhileClosed) ?? snapshots.Find(query.Range));
        Query<ReadPart>(blobs.Read);

        Command<BeginImport>(importer.Begin);
        Change<ImportRows>(importer.Import);
        Command<FinishImport>(command => importer.Finish(command, api.CommandHas(Feature.ImportedReplayFilter)));
        Query<GetImport>(_ => new ImportRow(importer.State) { TakesFilter = api.Has(Feature.ImportedReplayFilter) });
        Query<ListKeys>(pages.ListKeys);
        Change<AppendArchived>(command => tables.Refusal() ?? archives.Append(command));
        Query<GetArchive>(query => tables.Refusal() ?? (object)archives.Describe(query.Source));

        api.DeclareSuccession(succession =>
        {
            if (!importer.TryDeferFork(succession.UtcMicroseconds))
                marks.SkipOffsets(succession.UtcMicroseconds);
            if (!succession.IsRecovery)
                hold.Begin(succession.ForkIndex);
        });
    }

    private JournalTables DeclareTables() => new()
    {
        Meta = Table<string, byte[]>("meta"),
        Events = Table<long, byte[]>("events"),
        Offsets = Table<(string, long), byte[]>("numbers"),
        Tags = Table<(string, long), byte[]>("tags"),
        Streams = Table<string, byte[]>("streams"),
        Ids = Table<long, byte[]>("ids"),
        Snapshots = Table<(string, long), byte[]>("snapshots"),
        Parts = Table<(Guid, int), byte[]>("parts"),
        Uploads = Table<Guid, byte[]>("uploads"),
        DeletedBlobs = Table<Guid, byte[]>("deleted-blobs"),
        Deletions = Table<string, byte[]>("deletions"),
    };

    /// <summary>Declares a command that may also arrive as a staged blob.</summary>
    private void Change<T>(Func<T, object?> handler)
        where T : IMessage
    {
        Command(handler);
        _commands.Add(typeof(T), message => handler((T)message));
    }

    private object? RunStaged(RunStaged staged, BlobTable blobs)
    {
        if (!blobs.TryClaim(staged.Command))
            return BlobTable.Expired;
        var command = JournalSerializer.Messages.Parse(blobs.BytesOf(staged.Command), staged.Manifest);
        blobs.Delete(staged.Command);
        return _commands[command.GetType()](command);
    }
}
