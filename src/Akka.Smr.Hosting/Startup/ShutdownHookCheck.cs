using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Warns if SIGTERM would stop the actor system before the web server has answered its requests. As a setup, it marks a builder that
/// already has the check.
/// </summary>
internal sealed class ShutdownHookCheck : Setup
{
    private const string Key = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.OfType<ShutdownHookCheck>().Any())
            return;
        builder.AddSetup(new ShutdownHookCheck());
        builder.StartActors((system, _, resolver) => Check(system, builder.Configuration.GetOrElse(Config.Empty), resolver));
    }

    private static void Check(ActorSystem system, Config own, IDependencyResolver resolver)
    {
        // An application that sets the key, or handles the signals itself, has chosen its own order.
        var usesDefaultOrder = system.Settings.Config.GetBoolean(Key) && !own.HasPath(Key)
            && resolver.GetService<IHostLifetime>() is ConsoleLifetime;
        var servesHttp = resolver.GetService<IServiceProviderIsService>()?.IsService(typeof(IServer)) == true;
        if (!usesDefaultOrder || !servesHttp || resolver.GetService<IHostEnvironment>()?.IsDevelopment() == true)
            return;
        system.Log.Warning(
            "{0} is on by default: SIGTERM stops the actor system while the web server still has requests, so each deployment fails some "
            + "of them. Call WithSmrProcessDefaults(), or set the key to off. To keep this order without the warning, set it to on.", Key);
    }
}
