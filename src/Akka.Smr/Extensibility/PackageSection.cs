using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>A package's section of the configuration. Add its path to <see cref="KnownKeys"/> if it is under <c>akka.smr</c>.</summary>
/// <param name="path">The section's path.</param>
/// <param name="reference">The package's reference configuration, which has every key of the section.</param>
[ExtensionApi]
internal sealed class PackageSection(string path, Config reference)
{
    /// <summary>Returns the section over its defaults. Throws a <see cref="ConfigurationException"/> for an unknown key.</summary>
    public SettingsReader Read(Config config)
    {
        var whole = config.SafeWithFallback(reference);
        KnownKeys.Check(whole, reference, path);
        return new SettingsReader(whole.GetConfig(path), path);
    }

    /// <summary>Logs the settings that are valid but probably unintended.</summary>
    public void LogWarnings(ActorSystem system) => SettingsWarnings.Log(system, path, reference.GetValue(path));
}
