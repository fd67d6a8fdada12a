using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>An aggregate that holds a secret number.</summary>
internal sealed record Person(ListId List, int Secret, TimeSpan CreatedAt)
{
    private const int FirstSecret = 1_987_650_000;
    private const int SecretsPerRegion = 1_000_000;

    private static readonly string[] Regions = ["people", "guests"];

    /// <summary>Each workload counts from one, and a search covers the files of all regions. So each region has its own secrets.</summary>
    public static Person Create(string region, int number, TimeSpan createdAt)
    {
        var index = Array.IndexOf(Regions, region);
        if (index < 0 || number >= SecretsPerRegion)
            throw new ArgumentException($"Person {number} of \"{region}\" has no unique secret. Add the region, or raise the limit.");
        return new Person(new ListId(region, $"person-{number}"), FirstSecret + (index * SecretsPerRegion) + number, createdAt);
    }

    /// <summary>They put the secret into the state, an event, a session's reply, a key's reply and a key's refusal.</summary>
    public object[] Commands { get; } =
    [
        new SmrCommand(new Append(List.Name, [Secret]), List.Name, 1),
        new SmrKeyedCommand(new Append(List.Name, [1], AppendKind.MayRefuse), "refused"),
        new SmrKeyedCommand(new Append(List.Name, [2]), "done"),
    ];
}

/// <summary>The base of the workloads that erase and purge persons, and then search for their secrets.</summary>
internal abstract class PersonWorkload(IRun run, params Part[] parts) : RegionWorkload(run, listsPerPart: 3, parts)
{
    protected string Region => Parts[0].Name;

    protected void Finish(string name, Func<Task<bool>> call)
    {
        if (Eventually(() => Await(Try(call)) ? null : (Violations.Unavailable, $"{name} does not complete.")) is var (check, detail))
            Run.Fail(check, detail);
    }

    protected async Task<bool> Try(Func<Task<bool>> call)
    {
        try
        {
            return await call();
        }
        catch (AkkaException failure)
        {
            Run.Note($"The region {Region} answers: {failure.Message}");
            return false;
        }
    }

    /// <summary>Creates a person. Returns null if a command has no final outcome.</summary>
    protected async Task<Person?> AddPerson(Host host)
    {
        var number = Clients.NextValue();
        var start = Clients.Now;
        var person = Person.Create(Region, number, start);
        foreach (var command in person.Commands)
        {
            if (!(await Ask(host, person.List, command)).IsFinal)
                return null;
        }

        if (!Clients.HasForkedSince(start) && CopiesOf(person).Count == 0)
            Run.Fail(Violations.Vacuous, $"The search does not find {person.Secret} before its erasure.");
        return person;
    }

    /// <summary>Fails the run if a complete purge has left a copy. Returns false if it was incomplete, or could not be checked.</summary>
    protected async Task<bool> CheckPurge(Host host, Person person, PurgeReport report, TimeSpan erasedAt)
    {
        Run.Note($"The purge of {person.Secret} through {host} leaves [{string.Join(' ', report.Remaining)}].");
        if (!report.IsComplete)
            return false;
        var found = CopiesOf(person).FindAll(RunsReplica);
        if (found.Count > 0 && report.OutOfReach.Any(static sentence => sentence.Contains("have moved", StringComparison.Ordinal)))
        {
            if ((await host.Smr.Region(Region).Plan()).Value is not { } plan)
                return false;
            found.RemoveAll(copy => copy.Host.Site == host.Site && HasMovedAway(copy, plan));
        }

        var mayLag = Run.IsFailingOver;
        List<string> copies = [];

        // A command that a fork has lost would run again. A retry also logs the secret again, where a later search would find it.
        object[] retries = mayLag || Clients.HasForkedSince(person.CreatedAt) ? [] : person.Commands;
        foreach (var request in retries.Append(new ReadList(person.List.Name)))
        {
            if (await Ask(host, person.List, request) is { Lists: [{ } values] } && values.Contains(person.Secret))
                copies.Add($"the reply to {request}");
        }

        // A former primary keeps its rows, and the new one gets the lost deletions only when their holders have repeated them.
        while (mayLag)
        {
            await Clients.Delay(TimeSpan.FromMilliseconds(500));
            mayLag = Run.IsFailingOver;
            found = mayLag ? found : CopiesOf(person).FindAll(RunsReplica);
        }

        copies.AddRange(found.Select(static copy => $"{copy.File} on {copy.Host}"));
        if (Clients.HasForkedSince(erasedAt))
            return false;
        Run.Count("purge checked");
        if (copies.Count > 0)
            Run.Fail(Violations.Erasure, $"After a complete purge, {person.Secret} is in {string.Join(", ", copies)}.");
        return true;
    }

    protected List<(Host Host, string File)> CopiesOf(Person person) =>
        [.. from host in Run.Hosts from file in DiskSearch.Find(host.Node.Disk, $"{person.Secret}") select (host, file)];

    // The report names former members as out of its reach.
    private static bool RunsReplica((Host Host, string File) copy) => copy.Host.IsRunning
        && copy.Host.Smr.Groups.Any(group => group.HasReplica && copy.File.Contains(group.Name, StringComparison.Ordinal));

    // A removed replica runs until its node has read the plan.
    private bool HasMovedAway((Host Host, string File) copy, RegionPlan plan) => plan.Groups.Any(shard =>
        copy.File.Contains($"{Region}.{shard.Number}", StringComparison.Ordinal)
        && (shard.Leaving == copy.Host.Name || shard.HasLeft(copy.Host.Name)));
}
