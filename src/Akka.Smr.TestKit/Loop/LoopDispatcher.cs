using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;

namespace Akka.Smr.TestKit.Loop;

/// <summary>The configurator of every dispatcher in a simulated system.</summary>
internal sealed class LoopDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly LoopDispatcher _dispatcher;

    public LoopDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new LoopDispatcher(this, config.GetString("id"), ((SimulatedScheduler)prerequisites.Scheduler).Process);

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// Passes every actor that has messages to the loop, for one message per turn. The priority of a turn is derived from the seed, the actor's
/// name and the number of the turn.
/// </summary>
internal sealed partial class LoopDispatcher : MessageDispatcher
{
    private readonly EventLoop _loop;
    private readonly Incarnation _process;
    private readonly Dictionary<ActorCell, Runner> _runners = [];
    private readonly Dictionary<IRunnable, Runner> _mailboxes = [];

    // Akka.NET passes the mailbox to run but not its actor. A mailbox is first scheduled right after a message was sent to its actor, so
    // remember the last recipient.
    private Runner? _lastRecipient;

    public LoopDispatcher(MessageDispatcherConfigurator configurator, string id, Incarnation process)
        : base(configurator)
    {
        (_loop, _process) = (process.Loop, process);
        Id = id;
        ShutdownTimeout = TimeSpan.FromSeconds(1);
    }

    public override void Attach(ActorCell cell)
    {
        _lastRecipient = RunnerOf(cell);
        base.Attach(cell);
    }

    public override void Detach(ActorCell cell)
    {
        if (_runners.Remove(cell, out var runner) && runner.Mailbox is not null)
            _mailboxes.Remove(runner.Mailbox);
        base.Detach(cell);
    }

    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        _lastRecipient = RunnerOf(cell);
        if (_process.State != NodeState.Down)
        {
            var type = envelope.Message.GetType();
            _loop.Record(TraceKind.Tell, _process, StableHash.Add(_lastRecipient.Hash, StableHash.Of(type)), _lastRecipient.Name, type);
        }

        base.Dispatch(cell, envelope);
    }

    public override void SystemDispatch(ActorCell cell, SystemMessage message)
    {
        _lastRecipient = RunnerOf(cell);
        base.SystemDispatch(cell, message);
    }

    protected override void ExecuteTask(IRunnable run)
    {
        if (_process.State == NodeState.Down)
            return;
        var runner = RunnerOf(run);
        var work = run is Mailbox mailbox ? new MailboxTurn(mailbox) : run;
        if (_process.IsStarting)
        {
            _loop.VerifyThread();
            work.Run();
            return;
        }

        var turn = new Turn(_process, work, StableHash.Add(_loop.Seed ^ runner.Hash, ++runner.Turns));
        var delay = _process.Node.ThreadDelay(turn.Priority);
        if (delay == 0)
            _loop.Ready(turn);
        else
            _loop.At(_loop.Now + delay, new LateTurn(turn));
    }

    protected override void Shutdown()
    {
    }

    private Runner RunnerOf(ActorCell cell)
    {
        if (_runners.TryGetValue(cell, out var runner))
            return runner;

        // Omit uids and the counters that Akka.NET shares across the whole process.
        var name = ProcessWide().Replace(cell.Self.Path.ToStringWithoutAddress(), "$1");
        return _runners[cell] = new Runner(name, StableHash.Of(_process.Node.Name) ^ StableHash.Of(name));
    }

    private Runner RunnerOf(IRunnable run)
    {
        if (_mailboxes.TryGetValue(run, out var runner))
            return runner;
        if (run is not Mailbox || _lastRecipient is null)
            return new Runner("", _process.Node.Index);
        _lastRecipient.Mailbox = run;
        return _mailboxes[run] = _lastRecipient;
    }

    [GeneratedRegex(@"(/system/EventStreamUnsubscriber-|/StreamSupervisor-|/akkaprotocolmanager\.tcp\.)\d+")]
    private static partial Regex ProcessWide();

    /// <summary>The scheduling state of an actor or of other work that takes turns.</summary>
    private sealed class Runner(string name, ulong hash)
    {
        public string Name => name;

        public ulong Hash => hash;

        public ulong Turns { get; set; }

        public IRunnable? Mailbox { get; set; }
    }
}
