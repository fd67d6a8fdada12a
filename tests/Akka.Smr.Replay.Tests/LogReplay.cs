using System.Buffers;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Hosting;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replay.Tests;

/// <summary>
/// Applies the entries of consecutive backups as a restore does, and describes the outcome and the digests after each entry.
/// </summary>
internal sealed class LogReplay
{
    private const int HashCharacters = 8;

    private static readonly Config Quiet = ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }");

    private readonly MachineContext _context;
    private readonly EntryRunner _entries;
    private readonly StateRollback _rollback;
    private readonly TableCheckpoints _tables;
    private readonly bool _describesWork;

    private LogReplay(Props machine, Backup first, bool describesWork, IActorContext actor)
    {
        _describesWork = describesWork;
        var newest = (StateMachineBase)machine.NewActor();
        var versions = new StateMachineVersions(newest, actor.System.Serialization, static older => older.NewActor());
        var start = new StartMachine(new GroupSettings { Name = "replay" }) { Group = first.Header.Snapshot.Group };
        _entries = new EntryRunner(versions, start.Settings.Sessions)
        {
            ApplyBackupPart = static _ => throw new InvalidDataException("No recorded log restores a backup."),
            Group = start.Group,
        };
        _context = new MachineContext(versions, _entries, start, actor, NoLogger.Instance);
        _rollback = new StateRollback(_context);
        _tables = new TableCheckpoints(_context, _rollback);
        versions.SetRunner(_entries);
        versions.ReportLossesTo(static _ => { }, start.Settings.LossyState, LossCheckMark.IsChecked(start.Group));
        new BackupRunner(_context, _rollback, _tables).LoadSnapshot(first);
        _rollback.Begin(_rollback.TakeBase(first.Header.Snapshot.Id.Index));
    }

    /// <summary>
    /// Starts from the snapshot in the first file, and returns the transcript. An exception, such as that for a result that differs from
    /// its receipt, is the last line.
    /// </summary>
    /// <param name="machine">Creates the state machine.</param>
    /// <param name="files">The paths of the backups.</param>
    /// <param name="describesWork">True to add the stored state that is in no digest, as the transcripts from level 10 on have it.</param>
    public static Task<List<string>> Run(Props machine, IReadOnlyList<string> files, bool describesWork) => InActor(actor =>
    {
        var lines = new List<string>();
        try
        {
            var replay = new LogReplay(machine, Load(files[0]), describesWork, actor);
            foreach (var line in files.SelectMany(replay.Apply))
                lines.Add(line);
        }
        catch (Exception thrown)
        {
            lines.Add(thrown.ToString());
        }

        return lines;
    });

    /// <summary>Applies all entries, and then runs a query. It shows the values of table rows, which are in no digest.</summary>
    public static Task<TReply> QueryAfter<TReply>(Props machine, IReadOnlyList<string> files, object query) => InActor(actor =>
    {
        var replay = new LogReplay(machine, Load(files[0]), describesWork: false, actor);
        _ = files.SelectMany(replay.Apply).Count();
        var serialization = actor.System.Serialization;
        var payload = UserPayload.Encode(serialization, query, RulesFor.Payload(PayloadUse.Request, PayloadFormatVersion.Fourth));
        return (TReply)UserPayload.Decode(serialization, replay._entries.Query(payload).Payload)!;
    });

    /// <summary>Returns the line that precedes the entries of a file.</summary>
    public static string HeadingOf(string file) => $"# {Path.GetFileName(file)}";

    private static async Task<T> InActor<T>(Func<IActorContext, T> replay)
    {
        var system = ActorSystem.Create("replay", Quiet.WithFallback(SmrSettings.Reference).WithFallback(BackupReplay.NodeSerializers));
        try
        {
            AggregateSerializer.Bind(system);
            return await system.ActorOf(Props.Create(() => new Host<T>())).Ask<T>(replay, Timeout.InfiniteTimeSpan);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static Backup Load(string file) => Backup.Load(BackupFile.Open(file, group: ""));

    private static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes))[..HashCharacters];

    // Replicas do not compare the text of a failure, so a release may reword it.
    private static string Describe(in Outcome outcome) => outcome.Kind == ReplyKind.Failed
        ? $"{outcome.Kind} cause={(outcome.Cause is null ? "none" : Hash(outcome.Cause))}"
        : $"{outcome.Kind} reply={Hash(outcome.Payload.Span)}";

    private IEnumerable<string> Apply(string file)
    {
        yield return HeadingOf(file);
        yield return DescribeWithSessions();
        foreach (var entry in Load(file).Entries.Where(entry => !_tables.IsCovered(entry)))
        {
            var outcome = _entries.Run(entry);
            _rollback.TrySettle(entry);

            // The runner has compared a receipt with its own results, and the next line's chain covers it.
            if (entry.Kind != EntryKind.Receipt)
                yield return $"{Describe(CurrentDigest())} {entry.Kind} {Describe(outcome)}";
        }

        yield return DescribeWithSessions();
    }

    /// <summary>The digest of the sessions includes failures' texts. At the ends of a file, they hold no text of the product.</summary>
    private string DescribeWithSessions()
    {
        var digest = CurrentDigest();
        return $"{Describe(digest)} sessions={digest.Sessions[..HashCharacters]}";
    }

    private string Describe(StateDigest digest) =>
        $"{digest.AppliedIndex} level={_entries.Level.Value} chain={digest.Chain[..HashCharacters]} "
        + $"state={digest.State?[..HashCharacters] ?? HashOfParts()}{(_describesWork ? DescribeWork() : "")}";

    /// <summary>Covers the marks of timers and effects, the work that is set aside, the feed's bytes and the gap of an import.</summary>
    private string DescribeWork()
    {
        var work = new ArrayBufferWriter<byte>();
        _entries.ScheduledWork.Save(work);
        var hasGap = _context.Versions.Current.Machine is ShardActor { Shard.Store.HasImportGap: true };
        return $" work={Hash(work.WrittenSpan)}{(hasGap ? " import-gap" : "")}";
    }

    private StateDigest CurrentDigest()
    {
        var recipient = new DigestRecipient();
        new QueryRunner(_context).Answer(new ComputeDigest(recipient));
        return recipient.Digest!;
    }

    /// <summary>Stands for the digest of a state machine that declares none.</summary>
    private string HashOfParts()
    {
        var current = _context.Versions.Current;
        var parts = current.Declared.Take(part => current.Codec.Encode(part, PayloadFormatVersion.Fourth));
        return Hash([.. parts.SelectMany(static bytes => bytes)]);
    }

    /// <summary>Runs a replay. Akka.NET constructs a state machine only inside an actor.</summary>
    private sealed class Host<T> : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            try
            {
                Sender.Tell(((Func<IActorContext, T>)message)(Context));
            }
            catch (Exception thrown)
            {
                Sender.Tell(new Status.Failure(thrown));
            }
        }
    }

    /// <summary>Takes the digest on the thread that computes it.</summary>
    private sealed class DigestRecipient : MinimalActorRef
    {
        public StateDigest? Digest { get; private set; }

        public override ActorPath Path => ActorRefs.Nobody.Path;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => Digest = ((DigestAnswer)message).Digest;
    }
}
