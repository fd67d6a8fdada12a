using Akka.Actor;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// The journal as a replicated actor. It receives the messages of journal.proto. Payloads stay bytes, so a member needs none of the
/// application's types.
/// </summary>
[StateMachineVersion(2, Since = 1)]
internal sealed partial class JournalMachine : TableStateMachine
{
    private const string HeadKey = "head";

    // The HeadRow under HeadKey, and the SkippedOffsets under SkippedKey.
    private readonly Table<string, byte[]> _meta;

    // The EventRow at each offset.
    private readonly Table<long, byte[]> _events;

    // The offset of each persistence id and sequence number.
    private readonly Table<(string Id, long Number), byte[]> _numbers;

    // An empty row for each tag of each event.
    private readonly Table<(string Tag, long Offset), byte[]> _tags;

    // The StreamRow of each persistence id.
    private readonly Table<string, byte[]> _streams;

    // The persistence ids that have events, in UTF-8, by StreamRow.ListedAt.
    private readonly Table<long, byte[]> _ids;

    // The SnapshotRow of each persistence id and sequence number.
    private readonly Table<(string Id, long Number), byte[]> _snapshots;

    // The bytes of each blob's parts.
    private readonly Table<(Guid Blob, int Number), byte[]> _parts;

    // The UploadRow of each blob that has not been claimed.
    private readonly Table<Guid, byte[]> _uploads;

    // The number of parts that remain of each deleted blob.
    private readonly Table<Guid, byte[]> _deletedBlobs;

    // The deletion mark of each persistence id that still has rows up to it.
    private readonly Table<string, byte[]> _deletions;

    private readonly Dictionary<Type, Func<IMessage, object?>> _commands = [];

    /// <summary>Called by the actor system.</summary>
    public JournalMachine()
    {
        // The log cannot be read without this package's serializer, and the extension may not have been started on this node.
        if (!ActorBase.Context.System.Settings.Config.HasPath("akka.actor.serializers.smr-journal"))
            ActorBase.Context.System.Settings.InjectTopLevelFallback(JournalSettings.Reference);

        _meta = Table<string, byte[]>("meta");
        _events = Table<long, byte[]>("events");
        _numbers = Table<(string, long), byte[]>("numbers");
        _tags = Table<(string, long), byte[]>("tags");
        _streams = Table<string, byte[]>("streams");
        _ids = Table<long, byte[]>("ids");
        _snapshots = Table<(string, long), byte[]>("snapshots");
        _parts = Table<(Guid, int), byte[]>("parts");
        _uploads = Table<Guid, byte[]>("uploads");
        _deletedBlobs = Table<Guid, byte[]>("deleted-blobs");
        _deletions = Table<string, byte[]>("deletions");

        Change<Append>(Append);
        Change<DeleteEvents>(
            command => Refusal() ?? LossOf(command.PersistenceId, command.Known) ?? DeleteTo(command.PersistenceId, command.ToSequenceNr));
        Change<PutSnapshot>(
            command => Refusal(command.WhileClosed) ?? LossOf(command.PersistenceId, command.Known) ?? PutSnapshot(command));
        Change<RemoveSnapshots>(command =>
            Refusal(command.WhileClosed) ?? LossOf(command.Range.PersistenceId, command.Known) ?? RemoveSnapshots(command));
        Command<StagePart>(StagePart);
        Command<RunStaged>(RunStaged);
        Command<Sweep>(_ => Sweep());
        Command<ExpireUploads>(_ => ExpireUploads());

        Query<GetHead>(query => Refusal(query.WhileClosed) ?? (object)Head);
        Query<GetStream>(query => Refusal(query.WhileClosed) ?? (object)Describe(query));
        Query<ReadPage>(query => Refusal(query.WhileClosed) ?? LostPosition(query) ?? ReadPage(query));
        Query<FindSnapshot>(query => Refusal(query.WhileClosed) ?? FindSnapshot(query.Range));
        Query<ReadPart>(ReadPart);
        DeclareTransfers();
        DeclareArchives();
        Definition.OnSuccession += OnSuccession;
    }

    private HeadRow Head
    {
        get => HeadRow.Parser.ParseFrom(_meta.Get(HeadKey) ?? []);
        set => _meta[HeadKey] = value.ToByteArray();
    }

    /// <summary>Declares a command that may also arrive as a staged blob.</summary>
    private void Change<T>(Func<T, object?> handler)
        where T : IMessage
    {
        Command(handler);
        _commands.Add(typeof(T), message => handler((T)message));
    }

    /// <summary>Returns the reply to an ordinary request if the journal is closed, and null otherwise.</summary>
    private Closed? Refusal(bool whileClosed = false) =>
        !whileClosed && Head.ClosedReason is { Length: > 0 } reason ? new Closed { Reason = reason } : null;

    private object? RunStaged(RunStaged staged)
    {
        if (!TryClaim(staged.Command))
            return Fail(UploadExpired);
        var command = JournalSerializer.Parse(BytesOf(staged.Command), staged.Manifest);
        DeleteBlob(staged.Command);
        return _commands[command.GetType()](command);
    }
}
