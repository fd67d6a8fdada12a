using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Hosting;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Replays a backup with the current code, as a replica would. It answers any message with a <see cref="ReplayReport"/> or an exception,
/// and stops. It is an actor because Akka.NET constructs actors nowhere else.
/// </summary>
[ExtensionApi]
internal sealed class BackupReplay(Props machine, string file, Func<StateMachineBase, long>? decodeStates, string shard) : UntypedActor
{
    /// <summary>
    /// Akka.Remote's default settings, without remoting. A node uses its serializers for numbers, strings and protobuf messages, and a
    /// replay must produce the same bytes.
    /// </summary>
    public static Config NodeSerializers { get; } = ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(
        ConfigurationFactory.FromResource("Akka.Remote.Configuration.Remote.conf", typeof(Akka.Remote.RemoteSettings).Assembly));

    /// <summary>Creates the actor.</summary>
    /// <param name="machine">Creates the state machine.</param>
    /// <param name="file">The path of the backup.</param>
    /// <param name="decodeStates">Decodes the states that the state machine keeps serialized, and returns their number.</param>
    /// <param name="shard">The group to replay, if the file is the backup of a region.</param>
    public static Props Props(Props machine, string file, Func<StateMachineBase, long>? decodeStates = null, string shard = "") =>
        Actor.Props.Create(() => new BackupReplay(machine, file, decodeStates, shard));

    /// <summary>Returns the report in the actor's reply, or throws the exception.</summary>
    public static ReplayReport ReportIn(object reply)
    {
        if (reply is Exception thrown)
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(thrown);
        return (ReplayReport)reply;
    }

    protected override void OnReceive(object message)
    {
        var requester = Sender;
        try
        {
            var backup = Backup.Load(RestorePoint.Find(ValueText.ExpandHome(file), time: null).Read(shard));
            var start = new StartMachine(new GroupSettings { Name = Path.GetFileName(file) }) { Group = backup.Header.Snapshot.Group };
            requester.Tell(new MachineHost(CreateVersions(), start, Context, NoLogger.Instance).Replay.Check(backup, decodeStates));
        }
        catch (Exception thrown)
        {
            requester.Tell(thrown);
        }

        Context.Stop(Self);
    }

    private StateMachineVersions CreateVersions()
    {
        try
        {
            var newest = machine.NewActor() as StateMachineBase
                ?? throw new InvalidOperationException("It is not a state machine: derive it from StateMachineActor.");
            return new StateMachineVersions(newest, Context.System.Serialization, static older => older.NewActor());
        }
        catch (Exception thrown)
        {
            // Props and reflection wrap the exceptions that constructors throw.
            while (thrown is TypeLoadException or TargetInvocationException && thrown.InnerException is { } cause)
                thrown = cause;
            throw new InvalidOperationException($"{machine.Type.Name} cannot be created: {thrown.Message}", thrown);
        }
    }
}
