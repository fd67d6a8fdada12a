using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Text;
using Akka.Configuration;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit;

/// <summary>
/// Any number of nodes in one event loop and in virtual time. One seed determines everything: deliveries, timers, threads, disks and random
/// numbers. The same seed gives the same <see cref="Trace"/>. A test creates a world, adds nodes, and advances it with <see cref="RunFor"/>
/// and <see cref="RunUntil(Func{bool}, TimeSpan)"/>. Nothing happens between those calls.
/// </summary>
public sealed class SimulatedWorld
{
    /// <summary>The wall-clock time at which every world starts.</summary>
    public static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The name under which <see cref="Faults"/> counts the <see cref="LostEffectAnswers"/>.</summary>
    internal const string LostAnswerFault = "effect repeated";

    /// <summary>The <see cref="LostEffectAnswers"/> of a simulation that injects faults by itself.</summary>
    internal const double UsualLostAnswers = 0.1;

    // Actors run nested on one stack while a system starts.
    private const int StackSize = 16 << 20;

    private readonly EventLoop _loop;
    private readonly SeededRandom _lostAnswers;
    private readonly List<SimulatedNode> _nodes = [];

    /// <summary>Creates an empty world.</summary>
    /// <param name="seed">The seed that determines the whole run.</param>
    /// <param name="keepsText">True to keep every event of the trace as text, for comparing two runs line by line.</param>
    public SimulatedWorld(ulong seed, bool keepsText = false)
    {
        _loop = new EventLoop(seed, keepsText);
        _lostAnswers = new SeededRandom(seed, "lost answers");
        Network = new SimulatedNetwork(_loop);
    }

    /// <summary>The seed that determines the whole run.</summary>
    public ulong Seed => _loop.Seed;

    /// <summary>The virtual time since the world started.</summary>
    public TimeSpan Now => new(_loop.Now);

    /// <summary>The number of steps executed.</summary>
    public long Steps => _loop.Steps;

    /// <summary>The maximum number of steps at one instant. More steps are treated as a livelock and fail the run.</summary>
    public long MaxStepsPerInstant
    {
        get => _loop.MaxStepsPerInstant;
        set => _loop.MaxStepsPerInstant = value;
    }

    /// <summary>
    /// The probability that the first answer of an effect is lost, so that the effect runs again with the same key. It is 0.1 in a
    /// <see cref="SimulatedCluster"/>, and otherwise 0.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not between 0 and 1.</exception>
    public double LostEffectAnswers
    {
        get;
        set => field = value is >= 0 and <= 1
            ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value, "A probability must be between 0 and 1.");
    }

    /// <summary>The trace of all events.</summary>
    public SimulationTrace Trace => _loop.Trace;

    /// <summary>
    /// The number of times that each kind of fault has taken effect. A fault is not counted when it is merely injected: a pending write
    /// failure proves nothing if no write follows.
    /// </summary>
    public IReadOnlyDictionary<string, long> Faults => _loop.Faults;

    /// <summary>The network between the nodes.</summary>
    public SimulatedNetwork Network { get; }

    /// <summary>The nodes, in the order in which they were added.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>The node of that name.</summary>
    public SimulatedNode this[string name] =>
        _nodes.Find(node => node.Name == name) ?? throw new ArgumentException($"There is no node '{name}'.");

    /// <summary>
    /// Creates a world and runs <paramref name="script"/> in it, on a thread that ends with the script. Akka.Remote caches resolved
    /// addresses per thread, so a long-lived thread would keep the actor systems of all worlds in memory.
    /// </summary>
    /// <param name="seed">The seed that determines the whole run.</param>
    /// <param name="script">The test script. Its exceptions are rethrown here.</param>
    /// <param name="keepsText">True to keep every event of the trace as text.</param>
    public static void Run(ulong seed, Action<SimulatedWorld> script, bool keepsText = false)
    {
        ArgumentNullException.ThrowIfNull(script);
        Run(() =>
        {
            AsyncScript.RunToEnd(script, new SimulatedWorld(seed, keepsText));
            return true;
        });
    }

    /// <summary>
    /// Runs a function on a thread that ends with it, like <see cref="Run(ulong, Action{SimulatedWorld}, bool)"/>, and returns its result.
    /// </summary>
    public static T Run<T>(Func<T> play)
    {
        ArgumentNullException.ThrowIfNull(play);
        var (result, failure) = (default(T), (ExceptionDispatchInfo?)null);
        var thread = new Thread(
            () =>
            {
                try
                {
                    result = play();
                }
                catch (Exception thrown)
                {
                    failure = ExceptionDispatchInfo.Capture(thrown);
                }
            },
            StackSize);
        thread.Start();
        thread.Join();
        failure?.Throw();
        return result!;
    }

    /// <summary>Adds a machine without starting it.</summary>
    /// <param name="name">The node's name, which is also its host name unless the configuration sets another.</param>
    /// <param name="config">The configuration of the node's actor system, as for a real one.</param>
    /// <param name="systemName">The name of the actor system, which must be the same on all nodes of a cluster.</param>
    public SimulatedNode AddNode(string name, Config? config = null, string systemName = "sim")
    {
        if (_nodes.Exists(other => other.Name == name))
            throw new ArgumentException($"A node named '{name}' already exists.");
        var node = new SimulatedNode(name, (uint)_nodes.Count + 1, systemName, SimulatedConfiguration.For(name, config), _loop, Network)
        {
            Given = config ?? Config.Empty,
            LosesEffectAnswer = LosesEffectAnswer,
        };
        Database.Connect(node.Disk, node.Given);
        _nodes.Add(node);
        Network.Add(node, _nodes);
        return node;
    }

    /// <summary>Returns a named random stream for the test's own use, derived from the world's seed.</summary>
    public SeededRandom RandomOf(string stream) => new(_loop.Seed, $"test {stream}");

    /// <summary>Calls <paramref name="action"/> in the loop after some virtual time.</summary>
    public void After(TimeSpan delay, string name, Action action) =>
        _loop.At(_loop.Now + delay.Ticks, new Callback(TraceKind.Test, null, name, 0, action));

    /// <summary>Writes a line into the trace. The line is included when traces are compared.</summary>
    public void Note(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        _loop.Record(TraceKind.Test, (SimulatedNode?)null, StableHash.Of(text), text);
    }

    /// <summary>Advances virtual time by the given duration.</summary>
    public void RunFor(TimeSpan duration)
    {
        Drive(() => false, _loop.Now + duration.Ticks);
    }

    /// <summary>Runs until the condition is true. The condition is evaluated after every step and must have no side effects.</summary>
    /// <exception cref="SimulationException">The condition did not become true within the given virtual time.</exception>
    public void RunUntil(Func<bool> condition, TimeSpan within)
    {
        ArgumentNullException.ThrowIfNull(condition);
        if (!Drive(condition, _loop.Now + within.Ticks))
            throw Failure($"The condition was not met within {within} of virtual time.");
    }

    /// <summary>Runs until the task has completed.</summary>
    /// <returns>The task's result. If the task failed, its exception is thrown.</returns>
    public T RunUntil<T>(Task<T> task, TimeSpan within)
    {
        ArgumentNullException.ThrowIfNull(task);
        RunUntil(() => task.IsCompleted, within);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Runs until the task has completed. If the task failed, its exception is thrown.</summary>
    public void RunUntil(Task task, TimeSpan within)
    {
        ArgumentNullException.ThrowIfNull(task);
        RunUntil(() => task.IsCompleted, within);
        task.GetAwaiter().GetResult();
    }

    internal SharedDatabase Database { get; } = new();

    /// <summary>Runs until the condition is true or the time is up. Returns true in the first case.</summary>
    internal bool TryRunUntil(Func<bool> condition, TimeSpan within) => Drive(condition, _loop.Now + within.Ticks);

    /// <summary>Adds one to a count in <see cref="Faults"/>.</summary>
    internal void CountFault(string kind) => _loop.CountFault(kind);

    private bool LosesEffectAnswer()
    {
        var isLost = _lostAnswers.Chance(LostEffectAnswers);
        if (isLost)
            CountFault(LostAnswerFault);
        return isLost;
    }

    private bool Drive(Func<bool> condition, long end)
    {
        try
        {
            return NoContext.Call(() =>
            {
                while (!condition())
                {
                    if (!_loop.Step(end))
                        return false;
                }

                return true;
            });
        }
        catch (Exception cause)
        {
            throw Failure($"An exception escaped the loop: {cause.Message}", cause);
        }
    }

    private SimulationException Failure(string problem, Exception? cause = null) => new(Report(problem), cause) { Trace = Trace };

    private string Report(string problem)
    {
        var text = new StringBuilder()
            .Append(CultureInfo.InvariantCulture, $"{problem}\nseed {Seed}, step {Steps}, virtual time {Now}\n");
        foreach (var node in _nodes)
            text.Append("  ").Append(node).Append('\n');
        text.Append("the last events:\n");
        foreach (var line in Trace.Tail)
            text.Append("  ").Append(line).Append('\n');
        return text.ToString();
    }
}
