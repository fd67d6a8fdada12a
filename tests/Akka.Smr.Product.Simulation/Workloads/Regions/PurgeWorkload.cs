using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Events;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Protocol.Backups;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Erases and purges persons in a region without a history, some seconds after their creation, so that backups have them. The lists share
/// their chunks, and a reader checks that those lose nothing. A restore must erase the purged persons again, and no later one of their ids.
/// </summary>
internal sealed class PurgeWorkload : PersonWorkload
{
    private const int Reborn = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly Queue<Person> _living = [];

    // The persons whose complete purge was recorded in the backup directory, and the times at which their ids were used again.
    private readonly List<Person> _recorded = [];
    private readonly Dictionary<Person, TimeSpan> _rebornAt = [];
    private TimeSpan _nextAt;
    private Task _purge = Task.CompletedTask;
    private TimeSpan _purgedAt;

    public PurgeWorkload(IRun run)
        : base(run, new Part("guests", IsRegion: true)) =>
        Projections.Add(new Projection(Clients, "the feeds of guests", Events) { Covers = list => list.Part == Region });

    // A directory on the servers would refuse a second restore of one backup. They find the records beside the backup.
    public override string Settings(Host host) => $"""
        {base.Settings(host)}
        {(host.IsClient ? $"akka.smr.regions.{Region}.group.backup.directory = \"{Run.Folder.Replace('\\', '/')}\"" : "")}
        """;

    public override void Forked(Fork fork)
    {
        base.Forked(fork);
        if (fork.Kind != ForkKind.Restore)
        {
            _rebornAt.Clear();
            return;
        }

        foreach (var person in _recorded.ToList())
            CheckRestored(person, mustBeReborn: _rebornAt.Remove(person, out var at) && at < fork.KeptBefore && fork.Previous is null);
    }

    protected override Task Operate(Host host, ListId list)
    {
        if (Clients.Now < _nextAt)
            return base.Operate(host, list);
        _nextAt = Clients.Now + (Interval / 3);

        // A purge never ends if its node has crashed. Otherwise some run at the same time.
        var isPurging = !_purge.IsCompleted && Clients.Now < _purgedAt + (3 * Interval) && Random.Chance(0.9);
        if (isPurging || Clients.Now < _purgedAt + Interval || _living.Count < 2)
            return _living.Count < 4 ? AddLiving(host) : Task.CompletedTask;
        _purgedAt = Clients.Now;
        var through = Run.Hosts.FirstOrDefault(one => one is { IsClient: true, IsRunning: true } && one.Site == Run.Primary);
        var person = _living.Dequeue();
        return _purge = Try(() => EraseAndPurge(Random.Chance(0.8) ? through ?? host : host, person));
    }

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final) =>
        Finish("Purge", async () => await AddPerson(Server) is { } person && await EraseAndPurge(Server, person));

    private async Task AddLiving(Host host)
    {
        if (await AddPerson(host) is { } person)
            _living.Enqueue(person);
    }

    private async Task<bool> EraseAndPurge(Host host, Person person)
    {
        var start = Clients.Now;
        var guests = host.Smr.Aggregates(Region);
        await guests.Erase(person.List.Name);
        var reuse = Random.Chance(0.5) ? await Ask(host, person.List, new Append(person.List.Name, [Reborn])) : null;
        var rebornAt = Clients.Now;
        if (!await CheckPurge(host, person, await guests.Purge(), start))
            return false;
        if (reuse is { IsDone: true })
            _rebornAt[person] = rebornAt;
        if (IsRecorded(person))
            _recorded.Add(person);
        return true;
    }

    private bool IsRecorded(Person person) =>
        new ErasureRecords(Region, new BackupSettings { Directory = Run.Folder }).Peek("").Exists(one => one.Id == person.List.Name);

    private void CheckRestored(Person person, bool mustBeReborn)
    {
        Answer? read = null;
        Finish("A read", async () => (read = await SendRead(Server, person.List, ReadConsistency.Linearizable)).IsDone);
        if (read is not { IsDone: true, Lists: [{ } values] })
            return;
        if (values.Contains(person.Secret))
            Run.Fail(Violations.Erasure, $"The restore has brought back {person.List}, which was purged.");
        if (mustBeReborn && !values.Contains(Reborn))
            Run.Fail(Violations.Erasure, $"The restore has erased {person.List} although the backup had a later aggregate of that id.");

        // A fault during the restore may have kept its purge from a member's files.
        var isClean = CopiesOf(person).TrueForAll(copy => copy.Host.Site != Run.Primary);
        Run.Count(isClean ? "restored without a purged person" : "restored, and purged once more");
        if (!isClean)
            Finish("Purge", async () => await CheckPurge(Server, person, await Server.Smr.Aggregates(Region).Purge(), Clients.Now));
    }

    private Source<ReadEvent, NotUsed> Events(Host host, object? last, bool acceptsTrimmed)
    {
        var after = (RegionEvent?)last;
        var options = new EventStreamOptions { FailIfTrimmed = !acceptsTrimmed };
        var purged = _recorded.ConvertAll(static person => person.Secret);
        var forks = Run.Forks.Count;
        return host.Smr.AggregateEvents(Region, after?.Places, options, after?.PlaceTimestamps).Select(read =>
        {
            var value = (read.Happened.Event as Appended)?.Value ?? 0;
            if (purged.Contains(value) && Run.Forks.Count == forks)
                Run.Fail(Violations.Erasure, $"A reader on {host} has got {value} after its complete purge.");
            return new ReadEvent(ListOf(read.Happened.AggregateId), value, $"{read.Shard}:{read.Offset}", read);
        });
    }
}
