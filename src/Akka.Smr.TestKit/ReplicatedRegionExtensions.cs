namespace Akka.Smr.TestKit;

/// <summary>Reaches the aggregates of the regions that <see cref="ReplicatedSystems"/> run.</summary>
public static class ReplicatedRegionExtensions
{
    // Overloads would make an application's cref="ReplicatedSystems.Leader" and cref="ReplicatedSystems.Ask" ambiguous.

    /// <summary>Waits until a node that is running and not isolated leads the shard of an aggregate, and returns its name.</summary>
    /// <param name="systems">The nodes.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <exception cref="TimeoutException">The shard has no leader in time. There is none without a majority.</exception>
    public static Task<string> Leader(this ReplicatedSystems systems, string region, string id)
    {
        ArgumentNullException.ThrowIfNull(systems);
        return systems.LeaderOf(region, id);
    }

    /// <summary>Like <see cref="ReplicatedSystems.Ask"/>, for an aggregate.</summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <param name="systems">The nodes.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="message">The command or query, without an envelope.</param>
    public static Task<T> Ask<T>(this ReplicatedSystems systems, string region, string id, object message)
    {
        ArgumentNullException.ThrowIfNull(systems);
        return systems.AskAggregate<T>(region, id, message);
    }
}
