using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Tests.Support;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;
using Xunit.Sdk;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Base class for tests of a replica and its child actors, on a journal and a snapshot store with fault injection. A test fails if an
/// unexpected error is logged or an expected one is not.
/// </summary>
public abstract class ReplicaTest : ActorSystemTest
{
    private protected const string Name = "bank";

    // For tests whose journals fail: with serialize-messages on, Akka.NET's journals lose the failures that they send to themselves.
    private protected const string Unserialized = "akka.actor.serialize-messages = off";

    private const string Defaults = """
        akka.loglevel = WARNING
        akka.log-dead-letters = off
        akka.actor.serialize-messages = on
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.persistence {
          journal.plugin = akka.persistence.journal.faulty
          snapshot-store.plugin = akka.persistence.snapshot-store.faulty
        }
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly TestProbe _errors;
    private readonly TestProbe _events;
    private readonly List<string> _expected = [];
    private readonly List<string> _allowed = [];
    private long _requests;

    protected ReplicaTest(string config = "")
        : base(Configure(config))
    {
        _errors = CreateTestProbe();
        Sys.EventStream.Subscribe(_errors.Ref, typeof(Error));
        _events = CreateTestProbe();
        Sys.EventStream.Subscribe(_events.Ref, typeof(SmrEvent));
    }

    /// <summary>Settings of a single-member group with short election and retry timeouts.</summary>
    private protected GroupSettings SingleMember => new()
    {
        Name = Name,
        NodeName = "n1",
        Members = [new MemberAddress("n1", OwnAddress)],
        MaxCommandBytes = 4096,
        RequestTimeout = TimeSpan.FromSeconds(1),
        JournalRestartInterval = TimeSpan.FromMilliseconds(50),
        JournalStallTimeout = TimeSpan.FromSeconds(30),
        JournalWriteTimeout = TimeSpan.FromSeconds(60),
        StuckHandlerReportAfter = TimeSpan.FromSeconds(60),
        StuckHandlerTimeout = TimeSpan.FromSeconds(60),
        Raft = new RaftOptions
        {
            HeartbeatInterval = TimeSpan.FromMilliseconds(30),
            ElectionTimeoutMin = TimeSpan.FromMilliseconds(100),
            ElectionTimeoutMax = TimeSpan.FromMilliseconds(250),
            MaxCommandBytes = 4096,
        },
    };

    /// <summary>For tests that need consecutive indexes. Receipts would take indexes at times that depend on the clock.</summary>
    private protected GroupSettings WithoutReceipts => SingleMember with { DigestIntervalEntries = 0 };

    private protected string OwnAddress => ((ExtendedActorSystem)Sys).Provider.DefaultAddress.ToString();

    private protected TillFault Fault { get; } = new();

    private protected static Config Configure(string config) =>
        ConfigurationFactory.ParseString(config)
            .WithFallback(ConfigurationFactory.ParseString(Defaults))
            .WithFallback(ConfigurationFactory.ParseString(FaultyJournal.Config))
            .WithFallback(ConfigurationFactory.ParseString(FaultySnapshotStore.Config))
            .WithFallback(SmrSettings.Reference);

    private protected IActorRef StartReplica(GroupSettings settings)
    {
        var fault = Fault;
        return ((ExtendedActorSystem)Sys).SystemActorOf(
            ReplicaActor.Props(settings, Props.Create(() => new Till(fault))), GroupPaths.Replica(settings.Name));
    }

    /// <summary>Stops the replica, as if its process had ended.</summary>
    private protected void StopReplica(IActorRef replica)
    {
        Watch(replica);
        Sys.Stop(replica);
        ExpectTerminated(replica, WaitTimeout);

        // The actor name is free only after the parent has also processed the termination.
        AwaitCondition(() => !Resolve(replica.Path).Equals(replica), WaitTimeout);
    }

    /// <summary>Starts a single-member group and waits until it has a leader.</summary>
    private protected IActorRef StartSingleMember(GroupSettings? settings = null)
    {
        var replica = StartReplica(settings ?? SingleMember);
        AwaitServing(replica);
        return replica;
    }

    private protected void AwaitServing(IActorRef replica) =>
        AwaitStatus(replica, status => status is { Role: "Leader", IsHealthy: true, FeatureLevel: FeatureLevels.Newest });

    /// <summary>Executes a group's first command, and waits until its receipt is applied, so that no write is outstanding.</summary>
    private protected GroupStatus ExecuteFirst(IActorRef replica, object command)
    {
        var index = Execute(replica, command).At.Index.Value;
        return AwaitStatus(replica, status => status.AppliedIndex > index);
    }

    /// <summary>Waits until the replica's status satisfies the condition.</summary>
    private protected GroupStatus AwaitStatus(IActorRef replica, Predicate<GroupStatus> condition)
    {
        GroupStatus? last = null;
        try
        {
            AwaitCondition(() => condition(last = Status(replica)), WaitTimeout, TimeSpan.FromMilliseconds(20));
            return last!;
        }
        catch (XunitException) when (last is not null)
        {
            throw new XunitException($"Not so in {WaitTimeout}. Seen last: {last}");
        }
    }

    private protected GroupStatus Status(IActorRef replica) => Ask<StatusReport>(replica, GetStatus.Instance).Status;

    /// <summary>Returns the replica's child of that name, or a ref that never replies if there is none.</summary>
    private protected IActorRef Child(IActorRef replica, string name) => Resolve(replica.Path / name);

    /// <summary>Sends a request from a new probe, which receives no other messages, and waits for the reply.</summary>
    private protected T Ask<T>(IActorRef replica, object question)
    {
        var probe = CreateTestProbe();
        replica.Tell(question, probe.Ref);
        return probe.ExpectMsg<T>(WaitTimeout);
    }

    private protected Request Command(object command, EntryKind? kind = null) =>
        new(++_requests, kind ?? EntryKind.Command, UserPayload.Encode(Sys.Serialization, command));

    private protected Request Query(object query) => new(++_requests, default, UserPayload.Encode(Sys.Serialization, query));

    /// <summary>Sends one command and returns the probe that receives the reply.</summary>
    private protected TestProbe Send(IActorRef replica, object command)
    {
        var probe = CreateTestProbe();
        replica.Tell(new CommandBatch([Command(command)]), probe.Ref);
        return probe;
    }

    private protected static Reply ReplyTo(TestProbe proxy) => Assert.Single(proxy.ExpectMsg<ReplyBatch>(WaitTimeout).Replies);

    private protected Reply Execute(IActorRef replica, object command) => ReplyTo(Send(replica, command));

    private protected Reply Read(IActorRef replica, object query, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        Assert.Single(Ask<ReplyBatch>(replica, new QueryBatch(consistency, [Query(query)])).Replies);

    private protected T Value<T>(in Reply reply)
    {
        Assert.Equal(ReplyKind.Done, reply.Kind);
        return Assert.IsType<T>(UserPayload.Decode(Sys.Serialization, reply.Payload));
    }

    /// <summary>Waits for an event of this type and discards earlier events.</summary>
    private protected T Event<T>(Predicate<T>? isIt = null)
        where T : SmrEvent =>
        (T)_events.FishForMessage(message => message is T seen && (isIt is null || isIt(seen)), WaitTimeout);

    /// <summary>Expects an error containing this text to be logged.</summary>
    private protected void ExpectError(string words) => _expected.Add(words);

    /// <summary>Allows an error containing this text to be logged.</summary>
    private protected void AllowError(string words) => _allowed.Add(words);

    private protected void InjectFaults(JournalFaults faults) =>
        InjectFaults(Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId), faults);

    private protected void InjectFaults(StoreFaults faults) =>
        InjectFaults(Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor(FaultySnapshotStore.PluginId), faults);

    /// <summary>Returns a probe that is notified of every write from now on.</summary>
    private protected TestProbe Observe()
    {
        var probe = CreateTestProbe();
        Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId).Tell(new ObserveJournal(probe.Ref), probe.Ref);
        probe.ExpectMsg<ObserveJournal>();
        return probe;
    }

    /// <summary>Makes subsequent writes hang after they reach the journal.</summary>
    private protected TestProbe HangWrites()
    {
        var writes = Observe();
        InjectFaults(new JournalFaults { HangWrites = true });
        return writes;
    }

    private protected void ReleaseWrites() => InjectFaults(JournalFaults.None);

    protected override void AfterAll()
    {
        // Log events may still be in flight.
        var logged = new List<string>();
        while (_errors.HasMessages || !_expected.TrueForAll(words => logged.Exists(error => error.Contains(words))))
        {
            if (_errors.ReceiveOne(WaitTimeout) is not { } error)
                break;
            logged.Add(error.ToString()!);
        }

        base.AfterAll();
        Assert.All(logged, error =>
            Assert.True(_expected.Concat(_allowed).Any(error.Contains), $"An error was logged that no test expected: {error}"));
        Assert.All(
            _expected, words => Assert.True(logged.Exists(error => error.Contains(words)), $"No error was logged with the words: {words}"));
    }

    private IActorRef Resolve(ActorPath path) => ((ExtendedActorSystem)Sys).Provider.ResolveActorRef(path.ToString());

    private void InjectFaults(IActorRef plugin, object order)
    {
        var probe = CreateTestProbe();
        plugin.Tell(order, probe.Ref);
        probe.ExpectMsg(order);
    }
}
