using Akka.Hosting;

namespace Akka.Smr.Hosting;

/// <summary>Akka.Hosting extensions for leases that are stored on the cluster's own nodes.</summary>
public static class SmrLeaseExtensions
{
    /// <summary>The group that stores the leases, unless HOCON names another.</summary>
    internal const string Group = "coordination";

    /// <summary>
    /// Registers a lease implementation backed by a replicated group of the cluster's own nodes. Components select it with a
    /// <see cref="SmrLeaseOption"/>. Make the same call on all nodes: the members start a replica, and the other nodes send their requests
    /// to the members.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSmrLease(this AkkaConfigurationBuilder builder, Action<SmrLeaseOption>? configure = null)
    {
        var options = new SmrLeaseOption();
        configure?.Invoke(options);
        return builder.WithSmrLease(options);
    }

    /// <summary>Registers the lease implementation with an existing options object.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="options">The options.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSmrLease(this AkkaConfigurationBuilder builder, SmrLeaseOption options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        options.Apply(builder);
        return builder;
    }
}
