using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>
/// PayloadBytes.txt has the bytes of feature level 7: a line for each use of a payload, and a hash for each of the
/// <see cref="RuleSamples"/>. A dash is a refusal. The hashes must never change. SMR_REWRITE=1 records a new line or sample.
/// </summary>
public sealed class PayloadBytesTests() : ActorSystemTest(RuleSamples.Config)
{
    private static readonly GroupSettings Group = new() { Name = "group", NodeName = "n1" };

    private static readonly (string Name, EntryKind Kind)[] Kinds =
    [
        ("unchecked", EntryKind.VettedCommand), ("checked", EntryKind.VettedCommand.Checked), ("strict", EntryKind.VettedCommand.Strict),
        ("tolerant", EntryKind.VettedCommand.Tolerant), ("checked timer", EntryKind.TimeDue.Checked),
    ];

    private readonly List<string> _lines = [];

    public enum Target { Reply, Effect, Row }

    [Fact]
    [Trait("Category", "Slow")]
    public void Every_use_of_a_payload_has_the_released_bytes()
    {
        RecordRequests();
        RecordStates();
        RecordEntries();

        var file = Repository.PathOf("tests/Akka.Smr.Tests/Serialization/PayloadBytes.txt");
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, _lines);
        var released = File.ReadAllLines(file);
        Assert.Equal(released.Length, _lines.Count);
        Assert.All(released, (line, i) => Assert.Equal(line, _lines[i]));
    }

    private void RecordRequests()
    {
        var serialization = Sys.Serialization;
        var encoder = InActor(Sys, static context => new RequestEncoder(Group, context));
        foreach (var format in new[] { PayloadFormatVersion.First, PayloadFormatVersion.Second })
            Record($"request, {format}", one => encoder.TryEncode(one, one.GetType(), 3, format, out var bytes, out _) ? bytes : null);

        Record("message", one => EntityMessages.Encode(serialization, one));
        Record("nested", one => EntityMessages.EncodeNested(serialization, one));
        Record("content", one => EntityMessages.EncodeContent(serialization, one));
        Record("imported", one => EntityMessages.EncodeImported(serialization, one));
        Record("fingerprint", one =>
        {
            var bytes = new byte[RequestFingerprint.Bytes];
            RequestFingerprint.Of(serialization, one).Write(bytes);
            return bytes;
        });
    }

    private void RecordStates()
    {
        var parts = new StateCodec(Sys.Serialization, typeof(object));
        var entities = new EntityStateCodec(Sys.Serialization, typeof(object));
        foreach (var format in Enum.GetValues<PayloadFormatVersion>())
            Record($"state, {format}", one => parts.Encode(one, format));
        Record("row", new ValueCodec(Sys.Serialization, typeof(object)).Encode);
        Record("entity", one => entities.Encode(one, omitsMembers: false, omitsComparers: false));
        Record("entity without comparers", one => entities.Encode(one, omitsMembers: false, omitsComparers: true));
        Record("entity as in 1.1", one => entities.Encode(one, omitsMembers: true, omitsComparers: false));
        Record("initial entity", one => entities.EncodeForAllVersions(one).Complete);
        Record("initial entity without comparers", one => entities.EncodeForAllVersions(one).Compatible);
        Record("initial entity as in 1.1", one => entities.EncodeForAllVersions(one).Earlier);
    }

    private void RecordEntries()
    {
        var producer = Props.Create(() => new Producer(Sys.Serialization));
        var versions = InActor(Sys, context => new UnreplicatedMachine(producer, context.System.Serialization)).Versions;
        var (machine, commands) = ((Producer)versions.Current.Machine, versions.Current.Commands);
        var api = new StateMachineApi(machine);
        var runner = new EntryRunner(versions, Group.Sessions) { ApplyBackupPart = static _ => throw new NotSupportedException() };
        versions.Current.Definition.Runner = runner;
        runner.Level.Restore(Feature.StrictFormats.Level);
        Record("decided", one => EntityMessages.EncodeDecided(Sys.Serialization, one));
        Record("local reply", one => EntityMessages.EncodeReply(Sys.Serialization, api, one));
        foreach (var format in new[] { PayloadFormatVersion.First, PayloadFormatVersion.Fourth })
        {
            Record($"query, {format}", one =>
            {
                machine.Value = one;
                return BytesOf(commands.Query(Encode(new Look(), format), default));
            });
            foreach (var (name, kind) in Kinds)
            {
                Record($"{name} reply, {format}", one => BytesOf(Produce(Target.Reply, one).Outcome));
                Record($"{name} effect, {format}", one => Produce(Target.Effect, one).Outcome.Kind == ReplyKind.Done
                    ? versions.ScheduledWork.Effects.Single().Message.ToArray()
                    : null);
                Record($"{name} row, {format}", one => Produce(Target.Row, one).Outcome.Kind == ReplyKind.Done ? machine.Stored : null);
                Record($"{name} receipts, {format}", one => Produce(Target.Reply, one) is (var entry, { Kind: ReplyKind.Done } outcome)
                    ? [.. commands.ResultOf(entry, outcome.Payload).PossibleHashes(entry.Payload).SelectMany(BitConverter.GetBytes)]
                    : null);
                Record($"{name} command, {format}", one => Run(new Save(one)).Outcome.Kind == ReplyKind.Done ? machine.Stored : null);

                (Entry Entry, Outcome Outcome) Produce(Target target, object value)
                {
                    machine.Value = value;
                    return Run(new Emit(target));
                }

                (Entry Entry, Outcome Outcome) Run(object command)
                {
                    versions.ScheduledWork.Load(default);
                    var entry = new LogScript(Sys).Write(kind, Encode(command, format));
                    return (entry, commands.Command(entry, entry.Payload, read: null));
                }
            }
        }
    }

    private void Record(string use, Func<object, byte[]?> write)
    {
        var line = new StringBuilder($"{use}:".PadRight(42));
        foreach (var sample in RuleSamples.Of(Sys))
        {
            byte[]? bytes = null;
            _ = Xunit.Record.Exception(() => bytes = write(sample));
            line.Append(bytes is null ? "    -" : $" {Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 2)}");
        }

        _lines.Add(line.ToString());
    }

    private byte[] Encode(object request, PayloadFormatVersion format) =>
        UserPayload.Encode(Sys.Serialization, request, PayloadUse.Request, format);

    private static byte[]? BytesOf(in Outcome outcome) => outcome.Kind == ReplyKind.Done ? outcome.Payload.ToArray() : null;

    private T InActor<T>(ActorSystem system, Func<IActorContext, T> create)
        where T : class
    {
        Action<IActorContext> run = context => TestActor.Tell(create(context), ActorRefs.NoSender);
        system.ActorOf(Props.Create(() => new Creator(run)));
        return ExpectMsg<T>();
    }

    public sealed record Emit(Target Target);

    public sealed record Save(object Value);

    public sealed record Look;

    private sealed class Creator : ReceiveActor
    {
        public Creator(Action<IActorContext> run) => run(Context);
    }

    private sealed class Producer : StateMachineActor
    {
        public Producer(Akka.Serialization.Serialization serialization)
        {
            Command<Emit>(emit =>
            {
                if (emit.Target == Target.Effect)
                    Effects.Run(Value!);
                if (emit.Target == Target.Row)
                    Stored = new ValueCodec(serialization, typeof(object)).Encode(Value);
                return emit.Target == Target.Reply ? Value : null;
            });
            Command<Save>(save =>
            {
                Stored = UserPayload.Encode(serialization, save.Value, PayloadUse.State, PayloadFormatVersion.Fourth);
                return null;
            });
            Command<EffectGivenUp>(_ => null);
            Query<Look>(_ => Value);
            Snapshot(() => 0, _ => { });
        }

        public object? Value { get; set; }

        public byte[]? Stored { get; private set; }
    }
}
