using System.Data.Common;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting.Health;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>Akka.Hosting extensions for projections into SQL, and for subscribers.</summary>
public static class AkkaSmrProjectionHostingExtensions
{
    /// <summary>
    /// Starts a projection on this node, after all regions and replicated actors. Make the same call on any number of nodes: one of them
    /// applies the events, and another takes over if it fails. It also adds the health check <c>akka.smr.projections</c>, which is at worst
    /// degraded.
    /// </summary>
    /// <typeparam name="TProjection">
    /// A <see cref="SqlProjection"/> or an <see cref="ActorSqlProjection"/>. Each transaction gets a new instance, whose constructor
    /// parameters come from a new scope of the service provider.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="source">The name of a region or a replicated actor that this node starts, if only as a proxy.</param>
    /// <param name="database">The database. Null uses the <see cref="DbDataSource"/> in the service provider.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithProjection<TProjection>(
        this AkkaConfigurationBuilder builder, string source, DbDataSource? database = null)
        where TProjection : SqlProjectionBase =>
        builder.WithProjection<TProjection>(source, services => database ?? services.GetService<DbDataSource>()
            ?? throw new InvalidOperationException(
                $"The projection {typeof(TProjection).Name} has no database. Pass a DbDataSource to WithProjection, or add one to the "
                + "services, as AddNpgsqlDataSource does."));

    /// <inheritdoc cref="WithProjection{TProjection}(AkkaConfigurationBuilder, string, DbDataSource?)" path="/*[not(self::param)]" />
    /// <param name="builder">The builder.</param>
    /// <param name="source">The name of a region or a replicated actor that this node starts, if only as a proxy.</param>
    /// <param name="database">Returns the database, such as a keyed service. It is called once.</param>
    public static AkkaConfigurationBuilder WithProjection<TProjection>(
        this AkkaConfigurationBuilder builder, string source, Func<IServiceProvider, DbDataSource> database)
        where TProjection : SqlProjectionBase
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(source);
        ArgumentNullException.ThrowIfNull(database);
        builder.WithHealthCheck(ProjectionsCheck.Registration());
        return builder.AddStartup(async (system, registry) =>
        {
            var services = DependencyResolver.For(system).Resolver.GetService<IServiceProvider>();
            ProjectionIdentity identity = null!;
            await InScope<TProjection>(services, projection => Task.FromResult(identity = ProjectionIdentity.Of(projection, source)))
                .ConfigureAwait(false);
            var store = new SqlProjectionStore(database(services), identity.Name, use => InScope<TProjection>(services, use));
            Observe(ProjectionRegistry.Of(system).Start(identity, store, CancellationToken.None));
        });
    }

    /// <summary>Starts a projection of several regions on this node. <c>AggregateEvent.Region</c> tells their events apart.</summary>
    /// <typeparam name="TProjection">The projection. Each transaction gets a new instance in a new scope.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="regions">The names of regions that this node starts. To change them, raise the projection's version.</param>
    /// <param name="database">The database. Null uses the <see cref="DbDataSource"/> in the service provider.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithProjection<TProjection>(
        this AkkaConfigurationBuilder builder, IReadOnlyList<string> regions, DbDataSource? database = null)
        where TProjection : SqlProjection =>
        builder.WithProjection<TProjection>(ProjectionIdentity.SourceOf(regions), database);

    /// <summary>Starts a projection of several regions on this node, with a database from the services.</summary>
    /// <typeparam name="TProjection">The projection. Each transaction gets a new instance in a new scope.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="regions">The names of regions that this node starts. To change them, raise the projection's version.</param>
    /// <param name="database">Returns the database, such as a keyed service. It is called once.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithProjection<TProjection>(
        this AkkaConfigurationBuilder builder, IReadOnlyList<string> regions, Func<IServiceProvider, DbDataSource> database)
        where TProjection : SqlProjection =>
        builder.WithProjection<TProjection>(ProjectionIdentity.SourceOf(regions), database);

    /// <summary>
    /// Starts a subscriber on this node, after all regions. Make the same call on any number of nodes: one of them delivers the events, and
    /// another takes over if it fails. It also adds the health check <c>akka.smr.projections</c>, which is at worst degraded.
    /// </summary>
    /// <typeparam name="TSubscriber">
    /// The subscriber. Each batch gets a new instance, whose constructor parameters come from a new scope of the service provider.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="region">The name of a region that this node starts, if only as a proxy.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSubscriber<TSubscriber>(this AkkaConfigurationBuilder builder, string region)
        where TSubscriber : EventSubscriber
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        return builder.WithSubscriber<TSubscriber>([region]);
    }

    /// <inheritdoc cref="WithSubscriber{TSubscriber}(AkkaConfigurationBuilder, string)" path="/*[not(self::param)]" />
    /// <param name="builder">The builder.</param>
    /// <param name="regions">The names of regions that this node starts, in any order.</param>
    public static AkkaConfigurationBuilder WithSubscriber<TSubscriber>(this AkkaConfigurationBuilder builder, IReadOnlyList<string> regions)
        where TSubscriber : EventSubscriber
    {
        ArgumentNullException.ThrowIfNull(builder);
        var source = ProjectionIdentity.SourceOf(regions);
        builder.WithHealthCheck(ProjectionsCheck.Registration());
        return builder.AddStartup(async (system, registry) =>
        {
            var services = DependencyResolver.For(system).Resolver.GetService<IServiceProvider>();
            ProjectionIdentity identity = null!;
            await InScope<TSubscriber>(services, subscriber => Task.FromResult(identity = ProjectionIdentity.Of(subscriber, source)))
                .ConfigureAwait(false);
            Observe(ProjectionRegistry.Of(system).Start(identity, use => InScope<TSubscriber>(services, use), CancellationToken.None));
        });
    }

    // The registry logs a failure, and the health check shows it.
    private static void Observe(Task run) => _ = run.ContinueWith(
        static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

    private static async Task InScope<TProjection>(IServiceProvider services, Func<TProjection, Task> use)
        where TProjection : class
    {
        var scope = services.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var registered = scope.ServiceProvider.GetService<TProjection>();
        var projection = registered ?? ActivatorUtilities.CreateInstance<TProjection>(scope.ServiceProvider);
        try
        {
            await use(projection).ConfigureAwait(false);
        }
        finally
        {
            // The scope disposes only what it has created.
            if (registered is null && projection is IAsyncDisposable own)
                await own.DisposeAsync().ConfigureAwait(false);
            else if (registered is null)
                (projection as IDisposable)?.Dispose();
        }
    }
}
