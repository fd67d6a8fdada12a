using Akka.Configuration;
using Akka.Dispatch;
using Akka.Remote.Sockets.Loops;
using Akka.Smr.Runtime.Dispatchers;

#pragma warning disable RS0030 // A dispatcher needs threads and a lock.

namespace Akka.Smr.Runtime;

/// <summary>
/// A dispatcher type with dedicated threads that block while idle. The threads of Akka.NET's ForkJoinDispatcher spin for a while after each
/// task, which used half of the CPU on a node with a sequential workload. With <c>event-loop</c>, tasks run on the event loops of the
/// socket transport instead, while that transport is running.
/// </summary>
internal sealed class BlockingDispatcherConfigurator : MessageDispatcherConfigurator
{
    /// <summary>The name of this type in HOCON.</summary>
    public const string TypeName = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr";

    private readonly BlockingDispatcher _dispatcher;
    private readonly DispatcherConfigurator? _chosen;

    /// <summary>Called by Akka.NET with the dispatcher's section.</summary>
    public BlockingDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites)
    {
        _dispatcher = new BlockingDispatcher(this);

        // Respect an executor set in the dispatcher's own section. The config parameter cannot be used to detect one, because it also
        // contains the default dispatcher's executor.
        if (prerequisites.Settings.Config.GetString($"{_dispatcher.Id}.executor", "") is { Length: > 0 })
            _chosen = new DispatcherConfigurator(config, prerequisites);
    }

    /// <summary>The configured number of threads. Without one it scales with the cores, by <c>fork-join-executor</c>.</summary>
    public static int ThreadCount(Config config, int cores)
    {
        var scaled = (int)Math.Ceiling(cores * config.GetDouble("fork-join-executor.parallelism-factor", 1));
        var bounded = Math.Min(
            Math.Max(scaled, config.GetInt("fork-join-executor.parallelism-min", 2)),
            config.GetInt("fork-join-executor.parallelism-max", 64));
        var count = config.GetInt("dedicated-thread-pool.thread-count", bounded);
        return count > 0
            ? count
            : throw new ConfigurationException(
                $"The dispatcher {config.GetString("id")} would have {count} threads. " +
                "Set its dedicated-thread-pool.thread-count to at least 1.");
    }

    /// <inheritdoc />
    public override MessageDispatcher Dispatcher() => _chosen?.Dispatcher() ?? _dispatcher;

    /// <summary>Runs a task of another dispatcher on these threads. On an event loop it waits for a limited backlog.</summary>
    public void Run(IRunnable run, int maxAhead) => _dispatcher.Run(run, maxAhead);

    /// <summary>Stops the threads once they have run the queued tasks. A later task starts new threads.</summary>
    public void StopThreads() => _dispatcher.StopThreads();

    private sealed class BlockingDispatcher : MessageDispatcher
    {
        // The messages of all groups pass through the actors of remoting, so these wait for only a few others on an event loop.
        private const int MaxAheadOfRemoting = 8;

        private readonly object _poolLock = new();
        private readonly int _maxAhead;
        private readonly int _threads;
        private readonly int _maxReplacementThreads;
        private readonly TimeSpan? _pollInterval;
        private readonly EventLoops? _loops;
        private readonly InlinePolicy? _inlinePolicy;
        private BlockingWorkerPool? _pool;

        public BlockingDispatcher(MessageDispatcherConfigurator configurator)
            : base(configurator)
        {
            var config = configurator.Config;
            Id = config.GetString("id");
            Throughput = config.GetInt("throughput");
            var deadline = config.GetTimeSpan("throughput-deadline-time", TimeSpan.Zero);
            ThroughputDeadlineTime = deadline > TimeSpan.Zero ? deadline.Ticks : null;
            ShutdownTimeout = config.GetTimeSpan("shutdown-timeout", TimeSpan.FromSeconds(1));
            _threads = ThreadCount(config, Environment.ProcessorCount);
            _pollInterval = config.GetBoolean("pass-turns", false) ? BlockingWorkerPool.PollInterval : null;
            _maxReplacementThreads = config.GetInt("max-replacement-threads", BlockingWorkerPool.DefaultMaxReplacementThreads);
            if (_maxReplacementThreads < 0)
                throw new ConfigurationException($"{Id}.max-replacement-threads is {_maxReplacementThreads}. It must be at least 0.");

            var use = config.GetString("event-loop") is { Length: > 0 } value ? value : "off";
            if (use is not ("on" or "off" or "true" or "false" or "while-fast"))
                throw new ConfigurationException($"{Id}.event-loop is \"{use}\". It must be on, off or while-fast.");
            _loops = use is "off" or "false" ? null : EventLoops.Of(configurator.Prerequisites.Settings.System);
            _inlinePolicy = use == "while-fast" ? new InlinePolicy(RunOnPool) : null;
            var isOfRemoting = Id == configurator.Prerequisites.Settings.Config.GetString("akka.remote.use-dispatcher", "");
            _maxAhead = isOfRemoting ? MaxAheadOfRemoting : int.MaxValue;
        }

        public void Run(IRunnable run, int maxAhead)
        {
            var isOnLoop = _inlinePolicy is null
                ? _loops?.TryRun(run, maxAhead)
                : _loops?.TryRunInline(run, LoopStage.Handlers, _inlinePolicy);
            if (isOnLoop != true)
                RunOnPool(run);
        }

        public void StopThreads() => Interlocked.Exchange(ref _pool, null)?.Stop();

        protected override void ExecuteTask(IRunnable run) => Run(run, _maxAhead);

        protected override void Shutdown() => StopThreads();

        /// <summary>
        /// Runs a task, restarting the pool if necessary: Akka.NET shuts down a dispatcher that has had no actors for a while, and may use
        /// it again later.
        /// </summary>
        private void RunOnPool(IRunnable run)
        {
            while (!(Volatile.Read(ref _pool) ?? GetOrStartPool()).TryEnqueue(run))
                GetOrStartPool();
        }

        private BlockingWorkerPool GetOrStartPool()
        {
            lock (_poolLock)
            {
                if (_pool is { IsStopped: false } pool)
                    return pool;
                return _pool = new BlockingWorkerPool(Id, _threads, _pollInterval, Configurator.Prerequisites.EventStream)
                {
                    MaxReplacementThreads = _maxReplacementThreads,
                };
            }
        }
    }
}
