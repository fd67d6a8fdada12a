using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Byzantine;

/// <summary>Starts validators with Akka.Hosting.</summary>
public static class ValidatorHostingExtensions
{
    /// <summary>
    /// Runs a validator, with the health check <c>akka.smr.GROUP.validator</c> under the tag <c>ready</c>. The check is degraded while a
    /// validator is missing or accused or its ledger has a warning, and unhealthy while this one cannot serve requests.
    /// </summary>
    /// <typeparam name="TMachine">The state machine. Its constructor can take services.</typeparam>
    public static AkkaConfigurationBuilder WithValidator<TMachine>(
        this AkkaConfigurationBuilder builder, Action<ValidatorOptions> configure)
        where TMachine : ActorBase =>
        builder.WithValidator(configure, static (system, options) =>
            Validator.Start(system, DependencyResolver.For(system).Props<TMachine>(), options));

    internal static AkkaConfigurationBuilder WithValidator(
        this AkkaConfigurationBuilder builder, Action<ValidatorOptions> configure,
        Func<ActorSystem, ValidatorOptions, Task<Validator>> start)
    {
        var options = new ValidatorOptions();
        configure(options);
        Validator? validator = null;
        return builder.AddHocon(Validator.Config, HoconAddMode.Prepend)
            .WithActors(async (system, _) => validator = await start(system, options).ConfigureAwait(false))
            .WithHealthCheck(
                $"akka.smr.{options.Genesis?.Name}.validator", (_, _, _) => Task.FromResult(HealthOf(validator)),
                tags: ["akka", "smr", "ready"]);
    }

    internal static HealthCheckResult HealthOf(Validator? validator) => validator?.Status switch
    {
        null => HealthCheckResult.Unhealthy("It is starting."),
        { Problem: { } problem } => HealthCheckResult.Unhealthy(problem),
        _ when validator.Warnings is { } warnings => HealthCheckResult.Degraded(warnings),
        var status => HealthCheckResult.Healthy($"It has {status.Height} blocks."),
    };
}
