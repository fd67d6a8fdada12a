using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Lets a purge ask for the topics that were filled from a region or a topic, without referencing their package.</summary>
internal sealed class DerivedTopics : IExtension
{
    private const string Kind = "topic ";

    private readonly ConcurrentDictionary<string, Func<string, CancellationToken, Task<List<string>>>> _byPrefix = new();

    public static DerivedTopics Of(ActorSystem system) => PerSystem.Get(system, static _ => new DerivedTopics());

    /// <summary>Returns the text that makes the name of a group's topic the name of a store.</summary>
    public static string PrefixOf(string group) => $"{Kind}{group}/";

    /// <summary>Returns the name under which topics record a source of events. No topic has a space in its name.</summary>
    public static string SourceOf(string name, bool isRegion) => $"{(isRegion ? "region" : "group")} {name}";

    /// <summary>Registers a group of topics that has started on this node.</summary>
    public void Register(string group, Func<string, CancellationToken, Task<List<string>>> derivedFrom) =>
        _byPrefix[PrefixOf(group)] = derivedFrom;

    /// <summary>Returns the stores that were filled from a store; null if its group has not started here, or is unavailable.</summary>
    public async Task<List<string>?> Find(string store, CancellationToken cancellation)
    {
        var prefix = store[..(store.LastIndexOf('/') + 1)];
        if (!_byPrefix.TryGetValue(prefix, out var derivedFrom))
            return store.StartsWith(Kind, StringComparison.Ordinal) ? null : [];
        try
        {
            return (await derivedFrom(store[prefix.Length..], cancellation).ConfigureAwait(false)).ConvertAll(topic => prefix + topic);
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            return null;
        }
    }

    /// <summary>Returns this node's topics that were ever filled from a region, and the groups of topics that are unavailable.</summary>
    public async Task<(List<string> Stores, List<string> Unavailable)> FindOfRegion(string region, CancellationToken cancellation)
    {
        var (stores, unavailable) = (new List<string>(), new List<string>());
        foreach (var prefix in _byPrefix.Keys.Order(StringComparer.Ordinal))
        {
            if (await Find(prefix + SourceOf(region, isRegion: true), cancellation).ConfigureAwait(false) is { } found)
                stores.AddRange(found);
            else
                unavailable.Add(prefix[Kind.Length..^1]);
        }

        return (stores, unavailable);
    }
}
