using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Runtime.Names;
using Akka.TestKit;
using Xunit;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Tests.Replicas;

/// <summary>A group member that the test plays. It has its own actor system and address, and an actor at the path of its replica.</summary>
internal sealed class Peer : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _forwarder;

    // A replica repeats this question while a member is outdated, or has not answered it.
    private readonly HashSet<Type> _skipped = [typeof(GetIdentity)];
    private IActorRef _replica = ActorRefs.Nobody;
    private GroupId _group;
    private LogIndex _verified = new(1);

    public Peer(string name, TestProbe probe, Config config)
    {
        Probe = probe;
        _system = (ExtendedActorSystem)ActorSystem.Create(name, config);
        _forwarder = _system.SystemActorOf(Props.Create(() => new Forwarder(this)), GroupPaths.Replica("bank"));
        NodeAddress = _system.Provider.DefaultAddress.ToString();
        var identity = new Identity(MemberNames.IdOf(name), new StorageId(name[^1]));
        Member = new Member(identity, MemberRole.Voter, Address: MemberNames.AddressField(name, NodeAddress));
    }

    public TestProbe Probe { get; }

    public string NodeAddress { get; }

    public Member Member { get; }

    /// <summary>The identity of the replica under test.</summary>
    public Identity Replica { get; set; }

    /// <summary>True if this member confirms by itself that it can run every command. Otherwise the test gets those questions.</summary>
    public bool ConfirmsCommands { get; set; } = true;

    /// <summary>The level of this member's release, which its heartbeats and responses name.</summary>
    public int SenderLevel { get; set; } = FeatureLevels.Newest;

    public void ConnectTo(Address replica, GroupId group)
    {
        _replica = _system.Provider.ResolveActorRef(GroupPaths.ReplicaAt(replica, "bank").ToSerializationFormat());
        _group = group;
    }

    /// <summary>Targets a restarted replica by its ref, because remoting caches the actor that a path resolved to.</summary>
    public void ConnectToRef(IActorRef replica) => _replica = replica;

    public void Tell(object message) => _replica.Tell(message, _forwarder);

    public void Send(long term, Message body, Identity? from = null, GroupId? group = null) =>
        Tell(new Envelope(group ?? _group, from ?? Member.Identity, Replica, new Term(term), body) { SenderLevel = LevelOn(body) });

    /// <summary>Sends a heartbeat as a leader that knows nothing about the replica's log.</summary>
    public void SendHeartbeat(long term, long round, long commit = 0) => Send(term, new Heartbeat(7, round, new LogIndex(commit), 0));

    /// <summary>Answers the next heartbeat of the leader of term 2, as a member that announces a feature level.</summary>
    public void AnswerHeartbeat(int level)
    {
        var beat = FishBody<Heartbeat>(static beat => beat.Round > 0);
        Send(2, new HeartbeatResponse(beat.Session, beat.Round, _verified, 0, level));
    }

    public void Append(long term, EntryId previous, long commit, params Entry[] entries) =>
        Send(term, new AppendEntries(7, previous, new LogIndex(commit), entries));

    /// <summary>Acknowledges all entries of an append as durable on this member.</summary>
    public void Acknowledge(long term, AppendEntries append) => Acknowledge(term, append.Session, append.Entries.Span[^1].Index);

    public void Acknowledge(long term, long session, LogIndex upTo)
    {
        _verified = upTo;
        Send(term, new AppendResponse(session, true, upTo, EntryId.Zero));
    }

    /// <summary>Expects the next message that is not skipped to have this type.</summary>
    public T Expect<T>() => Assert.IsType<T>(Next());

    /// <summary>Expects the next message to be an envelope with a body of this type.</summary>
    public T ExpectBody<T>()
        where T : Message => Assert.IsType<T>(Expect<Envelope>().Body);

    /// <summary>Returns the first matching body of this type and discards earlier messages.</summary>
    public T FishBody<T>(Predicate<T> fits)
        where T : Message =>
        (T)((Envelope)Probe.FishForMessage(message => message is Envelope { Body: T body } && fits(body), WaitTimeout)).Body;

    /// <summary>Asserts that the replica has sent nothing else: the reply to a status request must be its next message.</summary>
    public GroupStatus ExpectSilence()
    {
        Tell(GetStatus.Instance);
        return Expect<StatusReport>().Status;
    }

    /// <summary>Waits until the replica has processed everything that this member has sent.</summary>
    public void AwaitProcessed()
    {
        Tell(GetStatus.Instance);
        Probe.FishForMessage(message => message is StatusReport, WaitTimeout);
    }

    /// <summary>Ignores messages or bodies of this type from now on.</summary>
    public void Skip<T>() => _skipped.Add(typeof(T));

    // Version 1.4.0 names no level in its responses to appends.
    private int LevelOn(Message body) =>
        body is Heartbeat or HeartbeatResponse || (body is AppendResponse && SenderLevel >= FeatureLevels.Previous) ? SenderLevel : 0;

    private object Next()
    {
        while (true)
        {
            var message = Probe.ReceiveOne(WaitTimeout);
            Assert.NotNull(message);
            if (!_skipped.Contains(message is Envelope envelope ? envelope.Body.GetType() : message.GetType()))
                return message;
        }
    }

    public void Dispose() => _system.Terminate().Wait(WaitTimeout);

    private sealed class Forwarder(Peer peer) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is CheckCommandSupport question && peer.ConfirmsCommands)
                peer.Tell(new CommandSupportResponse(question.Group, peer.Member.Identity, question.Number, ""));
            else
                peer.Probe.Ref.Tell(message, Sender);
        }
    }
}
