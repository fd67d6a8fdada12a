using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Ledger.Byzantine;

/// <summary>Runs a ledger on validators, and connects clients to it.</summary>
public static class ByzantineLedger
{
    /// <summary>Returns a client of the ledger that a group runs. It trusts no single validator.</summary>
    public static LedgerClient AsLedger(this ByzantineClient client)
    {
        ArgumentNullException.ThrowIfNull(client);
        return new LedgerClient(client.System, new ValidatorTransport(client));
    }

    /// <summary>
    /// Starts a validator, and a member that signs its state and endorses transactions. <see cref="ReplicatedLedgers.Client"/> and
    /// <c>MapLedger</c> then know the ledger by the name of its genesis.
    /// </summary>
    /// <typeparam name="TMachine"><see cref="LedgerMachine"/>, or <see cref="LedgerMachine{TContract}"/> for transactions.</typeparam>
    /// <param name="system">An actor system with <see cref="Validator.Config"/>. Start the ledger before its other validators.</param>
    /// <param name="options">The validator's options.</param>
    /// <param name="settings">The member's policy and keys. A quorum of validators must have the same first policy.</param>
    /// <param name="clientKey">The member's own key among the roster's clients. It may be one of the keys in the settings.</param>
    /// <exception cref="ConfigurationException">An option is invalid, or the roster lacks the client key.</exception>
    public static async Task<Validator> Start<TMachine>(
        ActorSystem system, ValidatorOptions options, LedgerSettings settings, SigningKey clientKey)
        where TMachine : LedgerMachine
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(clientKey);
        settings.Validate();
        if (options.Genesis?.Roster.Clients.Any(key => key.Name == clientKey.Name && key.Equals(clientKey.PublicKey)) == false)
        {
            throw new ConfigurationException(
                $"A ledger's member sends its signatures as a client, but the roster's clients lack its key {clientKey.Name}. Add it.");
        }

        // A validator needs its serializers before it starts, and this extension registers the ledger's.
        ReplicatedLedgers.Get(system);
        var application = new LedgerApplication(settings);
        var validator = await Validator.Start(system, Props.Create<TMachine>(), options, application).ConfigureAwait(false);
        application.Start(validator, new ByzantineClient(system, options.Genesis!, clientKey));
        return validator;
    }

    /// <summary>Calls <see cref="Start"/> with Akka.Hosting, and adds a validator's configuration and health check.</summary>
    public static AkkaConfigurationBuilder WithLedgerValidator<TMachine>(
        this AkkaConfigurationBuilder builder, LedgerSettings settings, SigningKey clientKey, Action<ValidatorOptions> configure)
        where TMachine : LedgerMachine =>
        builder.WithValidator(configure, (system, options) => Start<TMachine>(system, options, settings, clientKey));
}
