using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Extensibility;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Adds groups to Akka.Hosting's builder: those of the application, and each <see cref="PackageGroup"/>.</summary>
internal static class GroupRegistration
{
    /// <summary>Checks a group's name, adds the check of the node's port, and calls <see cref="Configure"/>.</summary>
    public static void AddGroup(this AkkaConfigurationBuilder builder, string name, ReplicatedActorProxyOptions options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        GroupSettingsValidator.CheckName(name);
        PortCheck.AddTo(builder);
        Configure(builder, name, options, _ => name);
    }

    /// <summary>Adds a group that a package starts. Returns the names of all groups of its kind.</summary>
    /// <exception cref="InvalidOperationException">The builder already has this group.</exception>
    public static string[] AddPackageGroup(this AkkaConfigurationBuilder builder, string kind, string name, ReplicatedActorOptions options)
    {
        var (hosted, starter) = (builder.HostedGroups(), new GroupStarter(name, options));
        if (!hosted.Preparations.TryAdd(
            (kind, name), (system, settings) => starter.Prepare(system, settings, mayHost: true).GetAwaiter().GetResult()))
        {
            throw new InvalidOperationException($"The {kind} \"{name}\" has already been added. Give each {kind} its own name.");
        }

        builder.AddGroup(name, options);
        return [.. hosted.NamesOf(kind)];
    }

    /// <summary>Adds the settings and health checks of a group. The function returns its name in the final configuration.</summary>
    public static void Configure(
        AkkaConfigurationBuilder builder, string name, ReplicatedActorProxyOptions options, Func<ActorSystem, string> groupOf)
    {
        builder.AddHocon(options.ToConfig(name), HoconAddMode.Prepend);
        FallbackConfig.AddTo(builder);
        DepartureNotice.AddTo(builder);
        ShutdownHookCheck.AddTo(builder);
        if (options.HealthChecks)
            HealthCheckNames.Register(builder, isOfRegion: false, LivenessCheck.For(name, groupOf), ReadinessCheck.For(name, groupOf));
    }

    public static HostedGroups HostedGroups(this AkkaConfigurationBuilder builder)
    {
        var hosted = builder.Setups.OfType<HostedGroups>().FirstOrDefault() ?? new HostedGroups();
        builder.AddSetup(hosted);
        return hosted;
    }
}
