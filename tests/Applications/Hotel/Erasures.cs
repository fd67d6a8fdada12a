using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Calls;
using static Released.Expectations;
using static Released.Support;

namespace Released;

/// <summary>Checks the regions of guests and patients.</summary>
internal static class Erasures
{
    /// <summary>"early" was purged before the backup, and "late" after it. Only the members have the erasures of the last two.</summary>
    public static readonly string[] Guests = ["kept", "early", "late", "unpurged-1", "unpurged-2"];

    /// <summary>The feed keeps the events of an erased guest until a purge. The state and <c>Events</c> lose them at once.</summary>
    public static async Task Check(Host host, string region, string[] purged, string[] unpurged)
    {
        var at = $"{host.Name}: {region}";
        string[] erased = [.. purged, .. unpurged];
        var events = Guests.Select(id => erased.Contains(id) ? [nameof(AggregateErased)] : Secrets(id)).ToList();
        var feed = Sorted(Guests.Except(purged).SelectMany(Secrets).Concat(erased.Select(_ => nameof(AggregateErased))));
        var retried = Guests.Except(unpurged).ToList();

        await Expect($"{at}: states", Guests.Select(id => erased.Contains(id) ? [] : Secrets(id)), () =>
            Each(Guests, id => host.Texts(region, id)));
        await Expect($"{at}: Events", events, () => Each(Guests, async id => (await host.Events(region, id)).Select(e => Text(e.Event))));
        await Expect($"{at}: the feed", feed, async () => Sorted((await host.Feed(region, new Note("end"))).Select(e => Text(e.Event))));
        await Expect($"{at}: retries", retried.Select(id => purged.Contains(id) ? "no reply" : $"secret 1 of {id}"), () =>
            Each(retried, async id =>
            {
                var first = await host.Smr.Aggregates(region).Execute<string>(id, new Note($"secret 1 of {id}"), new() { Key = "key 1" });
                return first.IsDone ? first.Value : "no reply";
            }));
        if (region != "patients")
            return;
        await Expect($"{at}: the history", events, async () =>
        {
            var history = host.Smr.History(region);
            await history.WaitUntilCurrent(CancellationToken.None);
            return await Each(Guests, async id =>
                (await host.All(history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf(id), 0, long.MaxValue)))
                    .Select(e => Text(e.Event)));
        });
    }

    private static string[] Secrets(string id) => [$"secret 1 of {id}", $"secret 2 of {id}"];

    private static string Text(object happened) => happened is Noted noted ? noted.Text : happened.GetType().Name;
}
