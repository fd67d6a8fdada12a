using Akka.Actor;
using Akka.Smr.Cluster.Tests;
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
    private readonly NodeProcess?[] _processes = new NodeProcess?[Members];
    private readonly ActorSystem _system;
    private readonly List<Task> _clients = [];
    private readonly List<Watcher> _watchers = [];
    private volatile bool _isOver;

    public ProcessGroup()
    {
        Referee = new LockReferee(Books);
        for (var member = 0; member < Members; member++)
            Start(member);
        _system = ActorSystem.Create(NodeProgram.SystemName, NodeProgram.ConfigurationOf(_ports[Members], _ports.Take(Members)).WithFallback(SmrDefaults.Config));
        Coordination = Coordination.Get(_system);
        for (var i = 0UL; i < 4; i++)
            _clients.Add(new ExchangeClient(Coordination, Books.Exchanges, Books.Chronicle, new SeededRandom(i)).Run(() => _isOver));
        _clients.Add(new SessionClient(Coordination, NodeProgram.ShortLife, new SeededRandom(4)).Run(() => _isOver));
        foreach (var prefix in (string[])["", Cells.Prefix])
        {
            var watcher = new Watcher(Coordination, Books.Chronicle, "the test", prefix);
            _watchers.Add(watcher);
            _ = watcher.Run(from: 1);
        }
    }

    public Coordination Coordination { get; }

    public Books Books { get; } = new();

    public LockReferee Referee { get; }

    public void Start(int member) => _processes[member] = new NodeProcess(
        [$"{member}", string.Join(',', _ports.Take(Members)), Path.Combine(_folder.FullName, $"n{member + 1}")], (process, line) => Referee.Hear($"n{member + 1}", process, line));

    public Task Kill(int member) => _processes[member]!.Kill();

    /// <summary>Waits until more transactions have completed and the lock has changed hands.</summary>
    public async Task Progress()
    {
        var (done, token) = (Books.Exchanges.Done, Referee.Token);
        await Patience.Until("transactions are done", () => Books.Exchanges.Done > done + 20, TimeSpan.FromMinutes(1));
        await Patience.Until("the lock changes hands", () => Referee.Token > token, TimeSpan.FromMinutes(1));
    }

    /// <summary>Stops the clients and verifies all their results.</summary>
    public async Task Judge()
    {
        _isOver = Referee.IsOver = true;
        await Task.WhenAll(_clients);
        var last = await Books.Close(Coordination, _watchers);
        Books.Judge(last);
        Assert.Empty(Referee.Complaints);
    }

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        foreach (var process in _processes)
            await process!.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
