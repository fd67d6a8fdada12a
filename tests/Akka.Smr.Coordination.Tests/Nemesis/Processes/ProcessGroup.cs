using Akka.Actor;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>
/// Three child processes that host the store, plus clients in the test process, which has no replica. No child process outlives the test.
/// </summary>
internal sealed class ProcessGroup : IAsyncDisposable
{
    public const int Members = 3;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-tests-");
    private readonly int[] _ports = FreePorts.Take(Members + 1);
    private readonly ChildProcess?[] _processes = new ChildProcess?[Members];
    private readonly ActorSystem _system;
    private readonly List<Task> _clients = [];
    private readonly List<Watcher> _watchers = [];
    private volatile bool _isOver;

    public ProcessGroup()
    {
        LockMonitor = new ProcessLockMonitor(Records);
        for (var member = 0; member < Members; member++)
            Start(member);
        _system = ActorSystem.Create(
            NodeProgram.SystemName, NodeProgram.ConfigurationOf(_ports[Members], _ports.Take(Members)).WithFallback(SmrDefaults.Config));
        Coordination = Coordination.Get(_system);
        for (var i = 0UL; i < 4; i++)
            _clients.Add(
                new CellTransactionClient(Coordination, Records.Transactions, Records.Revisions, new SeededRandom(i)).Run(() => _isOver));
        _clients.Add(new SessionClient(Coordination, NodeProgram.ShortSession, new SeededRandom(4)).Run(() => _isOver));
        foreach (var prefix in (string[])["", Cells.Prefix])
        {
            var watcher = new Watcher(Coordination, Records.Revisions, "the test", prefix);
            _watchers.Add(watcher);
            _ = watcher.Run(from: 1);
        }
    }

    public Coordination Coordination { get; }

    public RunRecords Records { get; } = new();

    public ProcessLockMonitor LockMonitor { get; }

    public void Start(int member)
    {
        var name = $"n{member + 1}";
        string[] arguments = [$"{member}", string.Join(',', _ports.Take(Members)), Path.Combine(_folder.FullName, name)];
        _processes[member]?.Dispose();
        _processes[member] = new ProcessLauncher("dotnet", [typeof(NodeProgram).Assembly.Location, .. arguments])
        {
            IsShortRun = true,
            OnLine = (process, line) =>
            {
                if (!line.IsError)
                    LockMonitor.OnOutput(name, process, line.Text);
            },
        }.Start();
    }

    public Task Kill(int member) => _processes[member]!.Kill();

    /// <summary>Waits until more transactions have completed and the lock has changed hands.</summary>
    public async Task AwaitProgress()
    {
        var (done, token) = (Records.Transactions.Done, LockMonitor.Token);
        await Polling.Until("transactions are done", () => Records.Transactions.Done > done + 20, TimeSpan.FromMinutes(1));
        await Polling.Until("the lock changes hands", () => LockMonitor.Token > token, TimeSpan.FromMinutes(1));
    }

    /// <summary>Stops the clients and verifies all their results.</summary>
    public async Task Verify()
    {
        _isOver = LockMonitor.IsOver = true;
        await Task.WhenAll(_clients);
        var last = await Records.Close(Coordination, _watchers);
        Records.Verify(last);
        Assert.Empty(LockMonitor.Violations);
    }

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        foreach (var process in _processes)
            await process!.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
