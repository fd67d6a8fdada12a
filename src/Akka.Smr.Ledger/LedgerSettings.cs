using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Ledger;

/// <summary>The settings of one member of a ledger.</summary>
/// <param name="Policy">The policy of a new ledger. If it has the version after the ledger's, the member approves the change.</param>
/// <param name="Keys">The member's private keys: usually one, and two during a rotation.</param>
public sealed record LedgerSettings(LedgerPolicy Policy, IReadOnlyList<SigningKey> Keys)
{
    private const string Defaults = "akka.smr.ledger";

    /// <summary>
    /// True to keep the origin when all members restart at the same addresses. If their volumes are then old copies, a key can sign two
    /// inconsistent trees. A ledger whose policy has witnesses keeps its origin anyway.
    /// </summary>
    public bool KeepOrigin { get; init; }

    /// <summary>
    /// The origin whose witnesses or keys are irrecoverable. Once a majority of the members, or a quorum of validators, names it with the
    /// same later policy, a new origin starts under that policy. Verifiers do not follow the change. It has no effect on any other origin.
    /// </summary>
    public string? OriginToEnd { get; init; }

    /// <summary>The client for calls to witnesses, such as one with a private certificate authority; null for the default.</summary>
    public HttpMessageInvoker? WitnessHttp { get; init; }

    internal static Config Reference { get; } =
        ConfigurationFactory.FromResource<LedgerSettings>("Akka.Smr.Ledger.reference.conf").WithFallback(LedgerSerializer.Bindings);

    /// <summary>Reads <c>akka.smr.ledgers.NAME</c> over <c>akka.smr.ledger</c>, and the files that they name.</summary>
    /// <exception cref="ConfigurationException">A setting or file is invalid. The message names the key.</exception>
    public static LedgerSettings Create(string name, Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        GroupSettingsValidator.CheckName(name);
        var path = $"akka.smr.ledgers.\"{name}\"";
        var defaults = new PackageSection(Defaults, Reference).Read(config);
        var known = Reference.GetValue(Defaults).AtKey(name).Root.AtKey("ledgers").Root.AtKey("smr").Root.AtKey("akka");
        var own = new PackageSection(path, known).Read(config);
        var policy = Load("policy", SectionOf("policy").FilePath("policy"), LedgerPolicy.Load);
        var keys = SectionOf("keys").Texts("keys", "[\"n1.key\"]").Select(file => Load("keys", file, SigningKey.Load));
        return new LedgerSettings(policy, [.. keys])
        {
            KeepOrigin = SectionOf("keep-origin").Switch("keep-origin"),
            OriginToEnd = SectionOf("origin-to-end").Text("origin-to-end") is { Length: > 0 } origin ? origin : null,
        };

        SettingsReader SectionOf(string key) => config.HasPath($"{path}.{key}") ? own : defaults;

        T Load<T>(string key, string file, Func<string, T> load)
        {
            var rule = $"akka.smr.ledgers.{name}.{key} must name a file on each member";
            if (file.Length == 0 || file.Contains(SigningKey.Prefix, StringComparison.Ordinal))
                throw new ConfigurationException($"{rule}, but {(file.Length == 0 ? "is empty" : "has a private key itself")}.");
            try
            {
                return load(file);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or LedgerVerificationException)
            {
                throw new ConfigurationException($"{rule}, but {file} cannot be used. {failure.Message}", failure);
            }
        }
    }

    internal void Validate()
    {
        if (Policy.Witnesses.FirstOrDefault(static witness => witness.Url is null) is { } unreachable)
            throw new ConfigurationException($"A member's policy lacks the URL of the witness {unreachable.Name}. Add it after the key.");
    }
}
