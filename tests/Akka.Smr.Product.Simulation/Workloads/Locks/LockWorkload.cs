using Akka.Actor;
using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Nemesis;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Xunit.Sdk;
using LeaseOptions = Akka.Smr.Coordination.Sessions.SessionOptions;
using PutResponse = Akka.Smr.Coordination.Protos.PutResponse;
using Store = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Product.Simulation.Workloads.Locks;

/// <summary>
/// Uses the coordination store: conditional transactions on lists, sessions that lease keys, watches, and a lock that guards a storage.
/// </summary>
internal sealed class LockWorkload : ListWorkload
{
    private const string Prefix = "list/";
    private const string LockName = "lock";
    private const int MaxSessions = 3;
    private const int LargePutAt = 40;

    private static readonly LeaseOptions Lease = new() { TimeToLive = TimeSpan.FromSeconds(2) };

    private readonly StoreWatches _watches;
    private readonly GuardedStorage _storage = new();
    private readonly List<(long Token, LockHolderHistory Holders)> _holders = [];
    private readonly List<(Host Host, int Starts)> _sessions = [];
    private int _operations;

    public LockWorkload(IRun run)
        : base(run, listsPerPart: 4, new Part("coordination")) => _watches = new StoreWatches(Clients, "", Prefix);

    private ClientLinks Links => field ??= new ClientLinks(Clients, TimeSpan.FromSeconds(20));

    private StoreUsers Users => field ??= new StoreUsers(Clients);

    private bool UsesAkkaLease => Run.Choose("the lock is an Akka lease", false, false, true);

    public override string Settings(Host host) => $"""
        akka.smr.coordination.replica = {(host.IsClient ? "off" : "on")}
        {(UsesAkkaLease ? AkkaLeases.Settings : "")}
        """;

    public override void Start(Host host) => Store.Get(host.System);

    protected override Task Operate(Host host, ListId list)
    {
        _watches.Tick();
        _sessions.RemoveAll(static session => session.Host.Starts != session.Starts || session.Host.Node.State == NodeState.Down);
        if (_sessions.Count < MaxSessions && Random.Chance(0.5))
            Clients.Watch(UseSession(host));
        if (++_operations == LargePutAt)
            Clients.Watch(Try(() => PutLargeValue(Store.Get(host.System))));
        if (Links.TakeTurn() is { } client)
            Clients.Watch(Try(() => HoldWhileCutOff(client)));
        if (Random.Chance(0.05))
            Clients.Watch(Try(() => Users.Add(host)));
        return Random.Next(10) switch
        {
            < 2 => Try(() => Compact(KeysOn(host))),
            2 => ReadLocally(host, list),
            < 5 => Read(host, list),
            5 => Task.WhenAll(AppendToSeveral(host, [Lists[1]]), AppendToSeveral(host, [Lists[1], Lists[2]])),
            _ => AppendToSeveral(host, [.. Lists.Skip(1).Where(one => one == list || Random.Chance(0.3)).DefaultIfEmpty(Lists[1])]),
        };
    }

    protected override async Task<Answer> SendAppend(Host host, ListId list, Append append)
    {
        var answer = await Try(() => Transact(host, [new Step(list, append.Values)], thinkTime: 0));
        return answer.Outcome == SmrOutcome.Failed ? await SendAppend(host, list, append) : answer;
    }

    protected override Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency) => Try(async () =>
        new Answer(SmrOutcome.Done, ValuesOf(await KeysOn(host).Get(Prefix + list.Name, new ReadOptions { Consistency = consistency }))));

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        var last = 0L;
        var problem = Eventually(() => Problem(
            Violations.Coordination,
            from entry in Await(KeysOn(Server).List(KeyRange.All)).Entries
            where entry.Session != 0
            select $"{entry.Key} outlives its session."));
        problem ??= Eventually(() =>
        {
            _watches.Tick();
            var list = Await(KeysOn(Server).List(KeyRange.All));
            _watches.HistoryOf(list.Revision)?.Revisions.Listed("", list);
            last = last > 0 ? last : Await(KeysOn(Server).Put($"{Prefix}end", ""));
            return Problem(Violations.Coordination, _watches.Behind(last));
        });
        problem ??= Eventually(() => Problem(
            Violations.Coordination, [Await(Try(() => Users.CheckAll(Server))).IsDone ? null : "The permissions cannot be checked."]));
        try
        {
            Xunit.Assert.True(problem is null, problem?.Detail);
            _watches.Verify(last);
            _holders.ForEach(static history => history.Holders.Verify());
            _storage.Verify();
        }
        catch (XunitException violation)
        {
            Run.Fail(Violations.Coordination, violation.Message);
        }
    }

    private static KeyStore KeysOn(Host host) => Store.Get(host.System).Keys;

    private static int[] ValuesOf(KeyEntry? entry) => new Numbers(entry?.Text ?? "").ToArray();

    /// <summary>Writes a list, and moves its entry in an index by length. Most revisions therefore also have a deletion.</summary>
    private static KeyOperation[] Replace(string key, Numbers next) =>
    [
        KeyOperation.Put(key, next.Text),
        KeyOperation.Delete(KeyRange.One($"length/{next.ToArray().Length - 1}/{key}")),
        KeyOperation.Put($"length/{next.ToArray().Length}/{key}", ""),
    ];

    private static async Task<Answer> Try(Func<Task<Answer>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception failure) when (failure is RevisionCompactedException or StoreRefusedException)
        {
            return new Answer(SmrOutcome.Rejected) { Detail = failure.Message };
        }
        catch (AkkaException failure)
        {
            return Answers.Of(failure);
        }
    }

    private Task<Attempt> AppendToSeveral(Host host, List<ListId> lists)
    {
        var steps = lists.ConvertAll(list => new Step(list, Clients.NextValue()));
        return Clients.Send(host, new Operation("transaction", steps), _ => Try(() => Transact(host, steps, Random.Pick([0, 600]))));
    }

    /// <summary>Reads the lists, and after up to the given milliseconds replaces them, unless they have changed.</summary>
    private async Task<Answer> Transact(Host host, List<Step> steps, int thinkTime)
    {
        var store = Store.Get(host.System);
        var read = await store.Keys.List(KeyRange.Prefix(Prefix));
        await store.Time.Delay(TimeSpan.FromMilliseconds(Random.Next(thinkTime + 1)), CancellationToken.None);
        var changes = (from step in steps
                       let key = Prefix + step.List.Name
                       let entry = read.Entries.FirstOrDefault(entry => entry.Key == key)
                       let condition = entry is null ? KeyCondition.Missing(key)
                           : Random.Chance(0.3) ? KeyCondition.HasValue(key, entry.Text)
                           : KeyCondition.ModifiedAt(key, entry.ModRevision)
                       select (Key: key, Condition: condition, Next: Numbers.Of([.. ValuesOf(entry), .. step.Values]))).ToList();
        var result = await store.Keys.Transact(
            changes.ConvertAll(static one => one.Condition), [.. changes.SelectMany(static one => Replace(one.Key, one.Next))]);
        if (!result.Succeeded)
            return new Answer(SmrOutcome.Failed);
        _watches.HistoryOf(result.Revision)?.Revisions.Wrote(result.Revision, changes.Select(static one => (one.Key, one.Next.Text)));
        return new Answer(SmrOutcome.Done, [.. changes.Select(static one => one.Next.ToArray())]);
    }

    /// <summary>Writes a value in parts, as etcd's API does. The watch of all keys must receive it whole.</summary>
    private async Task<Answer> PutLargeValue(Store store)
    {
        var value = string.Join(' ', Enumerable.Range(100_000, (store.Store.MaxEntryBytes / 7) + 1));
        var put = await store.Store.ExecuteAnySize<PutResponse>(KeyOperation.Put("large", value).Request.RequestPut);
        _watches.HistoryOf(put.Header.Revision)?.Revisions.Wrote(put.Header.Revision, [("large", value)]);
        Run.Count("large value");
        await store.Keys.Delete(KeyRange.One("large"));
        return Answer.None;
    }

    /// <summary>Compacts revisions that the checker knows in full, but that a watch may not have received yet.</summary>
    private async Task<Answer> Compact(KeyStore keys)
    {
        var current = (await keys.List(KeyRange.One(LockName))).Revision;
        if (_watches.HistoryOf(current)?.Revisions.Complete - Random.Next(2) is > 0 and { } revision)
            await keys.Compact(revision);
        return Answer.None;
    }

    /// <summary>Holds the lock or leases a key once. Clients in the style of etcd share the lock's queue with this package's.</summary>
    private async Task UseSession(Host host)
    {
        var (store, start, session, rounds) = (Store.Get(host.System), Clients.Now, (host, host.Starts), 0);
        Func<Task<AcquiredLock?>> acquire = !UsesAkkaLease && Random.Chance(0.15)
            ? new EtcdStyleLock(store, LockName, Lease).Acquire
            : () => Acquire(host);
        _sessions.Add(session);
        try
        {
            await (Random.Chance(0.15)
                ? new SessionClient(store, Lease, Random).Run(() => rounds++ > 0)
                : new LockClient(store, acquire, _storage, held => Sample(host, held), Random).Run(() => rounds++ > 0));
        }
        catch (XunitException violation)
        {
            // A session that a fork has lost may seem alive for one more time to live.
            if (Clients.Log.Histories().Forks.All(fork => fork.EndedAt <= start))
                Run.Fail(Violations.Coordination, violation.Message);
        }

        _sessions.Remove(session);
    }

    /// <summary>Keeps the lock while its session cannot be renewed, until others have acquired it.</summary>
    private async Task<Answer> HoldWhileCutOff(Host client)
    {
        if (await Acquire(client) is not { } held)
            return Answer.None;
        Sample(client, held);
        if (!Clients.IsStopped)
            await Links.Block(client, blocksReplies: false, seconds: 3, losesFrames: false);
        await held.Release();
        return Answer.None;
    }

    private Task<AcquiredLock?> Acquire(Host host) =>
        UsesAkkaLease ? AkkaLeases.Acquire(Clients, host, LockName) : LockClient.Acquire(Store.Get(host.System).Lock(LockName, Lease));

    private void Sample(Host host, AcquiredLock held)
    {
        if (_holders.Find(history => StoreHistory.AreClose(history.Token, held.Token)).Holders is not { } holders)
            _holders.Add((held.Token, holders = new LockHolderHistory()));
        holders.Sample(Clients.Now, host.Name, held);
        Run.Count("lock held");
    }
}
