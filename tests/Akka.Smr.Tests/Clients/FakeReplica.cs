using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>
/// A replica that describes the group and opens sessions automatically. The test receives and answers all other messages.
/// </summary>
internal sealed class FakeReplica
{
    /// <summary>A timeout that is long enough for a heavily loaded machine.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(45);

    private readonly TestProbe _probe;
    private readonly ActorSystem _system;
    private IActorRef _proxy = ActorRefs.Nobody;

    public FakeReplica(TestProbe probe, string address, ActorSystem system)
    {
        _probe = probe;
        _system = system;
        Address = address;
        Ref = system.ActorOf(Props.Create(() => new AutoResponder(this)));
    }

    public string Address { get; }

    public IActorRef Ref { get; }

    /// <summary>The number of sessions opened on this replica, each at a different index.</summary>
    public int Openings { get; private set; }

    /// <summary>The number of group descriptions sent.</summary>
    public int Descriptions { get; private set; }

    /// <summary>True if the replica answers <see cref="DescribeGroup"/>.</summary>
    public bool DescribesGroup { get; set; } = true;

    /// <summary>The reply to requests that open a session.</summary>
    public ReplyKind OpeningAnswer { get; set; } = ReplyKind.Done;

    /// <summary>The actor that subscribed to leader notifications.</summary>
    public IActorRef? LeaderSubscriber { get; private set; }

    /// <summary>The sender of the last message returned by <see cref="Next"/>.</summary>
    public IActorRef LastSender => _proxy;

    public int MaxPayloadBytes { get; set; }

    public IReadOnlyList<string> Addresses { get; set; } = [];

    public string? Leader { get; set; }

    /// <summary>The payload format that the replica reports as supported by all members.</summary>
    public PayloadFormatVersion Form { get; set; } = PayloadFormatVersion.Second;

    /// <summary>The session window that the replica reports as agreed by the group, or zero for none.</summary>
    public int Window { get; set; }

    /// <summary>The fault that the replica reports.</summary>
    public string? Fault { get; set; }

    public IReadOnlyList<HandledType> Handled { get; set; } =
    [
        new(HandledType.NameOf(typeof(Get)), IsQuery: true),
        new(HandledType.NameOf(typeof(IChange)), IsQuery: false),
    ];

    /// <summary>Receives the next command batch.</summary>
    public IReadOnlyList<Request> Commands() => Assert.IsType<CommandBatch>(Next(WaitTimeout)).Requests;

    /// <summary>Receives the next query batch.</summary>
    public QueryBatch Queries() => Assert.IsType<QueryBatch>(Next(WaitTimeout));

    /// <summary>Receives the next message that is not answered automatically, or returns null on timeout.</summary>
    public object? Next(TimeSpan timeout)
    {
        var message = _probe.ReceiveOne(timeout);
        if (message is not null)
            _proxy = _probe.Sender;
        return message;
    }

    /// <summary>Sends an unsolicited group description to a proxy.</summary>
    public void Describe(IActorRef proxy)
    {
        proxy.Tell(
            new GroupDescription(
                "g", Handled, Addresses, Leader, MaxPayloadBytes)
            { Fault = Fault, PayloadFormat = Form, WindowCommands = Window }, Ref);
        Descriptions++;
    }

    /// <summary>Completes the commands. The reply to an <see cref="Add"/> is twice its amount.</summary>
    public void Complete(IReadOnlyList<Request> requests, long index = 1)
    {
        var replies = requests.Select(r =>
            new Reply(r.Id, ReplyKind.Done, At(index++), RefusalReason.None, Encode(new Total(2 * AmountOf(r))))).ToArray();
        _proxy.Tell(new ReplyBatch(replies, Address, "leader", TimeSpan.Zero), Ref);
    }

    public void Refuse(IReadOnlyList<Request> requests, RefusalReason reason, string? leader = null, TimeSpan retryAfter = default)
    {
        var replies = requests.Select(r => new Reply(r.Id, ReplyKind.Refused, EntryId.Zero, reason, default)).ToArray();
        _proxy.Tell(new ReplyBatch(replies, leader, leader is null ? null : "leader", retryAfter) { Fault = Fault }, Ref);
    }

    public void Reply(IReadOnlyList<Request> requests, ReplyKind kind, string text = "", long index = 1) =>
        Reply(requests, _ => kind, text, index);

    public void Reply(IReadOnlyList<Request> requests, Func<Request, ReplyKind> kind, string text = "", long index = 1)
    {
        if (requests.Count == 0)
            return;
        var replies = requests.Select(r =>
            new Reply(r.Id, kind(r), At(index), RefusalReason.None, System.Text.Encoding.UTF8.GetBytes(text))).ToArray();
        _proxy.Tell(new ReplyBatch(replies, Address, "leader", TimeSpan.Zero), Ref);
    }

    /// <summary>Replies that a member does not support the commands yet.</summary>
    public void ReplyPrematurely(IReadOnlyList<Request> requests, string text)
    {
        var replies = requests.Select(r =>
            new Reply(r.Id, ReplyKind.Invalid, EntryId.Zero, RefusalReason.None,
                System.Text.Encoding.UTF8.GetBytes(text))
            { IsUnsupportedByMember = true }).ToArray();
        _proxy.Tell(new ReplyBatch(replies, Address, "leader", TimeSpan.Zero), Ref);
    }

    public void ReplyWith(Request request, object reply) =>
        _proxy.Tell(
            new ReplyBatch(
                [new Reply(request.Id, ReplyKind.Done, At(7), RefusalReason.None, Encode(reply))], Address, "leader", TimeSpan.Zero), Ref);

    public static SessionCommand Read(Request request)
    {
        Assert.True(SessionCommand.TryDecode(request.Payload, out var command));
        return command;
    }

    public int AmountOf(Request request)
    {
        var body = request.Kind == EntryKind.SessionCommand ? Read(request).Body : request.Payload;
        return UserPayload.Decode(_system.Serialization, body) is Add add ? add.Amount : 0;
    }

    /// <summary>Sends a message to the last sender.</summary>
    public void Tell(object message) => _proxy.Tell(message, Ref);

    private byte[] Encode(object message) => UserPayload.Encode(_system.Serialization, message);

    private static EntryId At(long index) => new(new LogIndex(index), new Term(3));

    /// <summary>Answers description and session-opening requests, and forwards other messages to the test.</summary>
    private sealed class AutoResponder(FakeReplica replica) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case WatchLeaders:
                    replica.LeaderSubscriber = Sender;
                    break;
                case DescribeGroup:
                    if (replica.DescribesGroup)
                        replica.Describe(Sender);
                    break;
                case CommandBatch commands when commands.Requests.Any(IsOpening):
                    foreach (var opening in commands.Requests.Where(IsOpening))
                        Open(opening);
                    if (!commands.Requests.All(IsOpening))
                        replica._probe.Ref.Tell(new CommandBatch([.. commands.Requests.Where(r => !IsOpening(r))]), Sender);
                    break;
                default:
                    replica._probe.Ref.Tell(message, Sender);
                    break;
            }
        }

        private void Open(in Request opening)
        {
            var reply = new Reply(opening.Id, replica.OpeningAnswer, At(1000 + replica.Openings++), RefusalReason.None, default);
            Sender.Tell(new ReplyBatch([reply], replica.Address, "leader", TimeSpan.Zero), Self);
        }

        private static bool IsOpening(Request request) => request.Kind == EntryKind.OpenSession;
    }
}
