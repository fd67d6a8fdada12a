using Akka.Smr.Aggregates;

namespace Akka.Smr.Calls;

/// <summary>Typed calls to aggregates, for their callers and their handlers.</summary>
public static class SmrCallExtensions
{
    /// <summary>Returns the client for the aggregates of a region. The region may start later.</summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    public static AggregateClient Aggregates(this Smr smr, string region)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        return new AggregateClient(smr, region);
    }

    // A protected member would clash with any member of this name in an application's aggregate.

    /// <summary>
    /// Returns the version of the aggregate, whether it exists, and the metadata of the command. Call <c>this.Current()</c> in a command or
    /// query handler.
    /// </summary>
    /// <param name="aggregate">The aggregate whose handler is running.</param>
    /// <exception cref="InvalidOperationException">No such handler is running. An event handler must depend on its event alone.</exception>
    public static CurrentAggregate Current(this AggregateBase aggregate)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        return aggregate.AggregateContext.Current;
    }
}
