using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Reports misspellings in a region's settings that cannot be detected from a single value.</summary>
internal static class RegionSettingsDiagnostics
{
    /// <summary>Logs the warnings about the defaults of all regions.</summary>
    public static void WarnOfDefaults(ActorSystem system) => Warn(system, "akka.smr.region");

    /// <summary>Logs the warnings about one region, and throws if a name or an address is misspelled.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="settings">The resolved settings.</param>
    /// <param name="isProxy">True if this node only sends requests.</param>
    public static void Check(ExtendedActorSystem system, RegionSettings settings, bool isProxy)
    {
        var path = $"akka.smr.regions.{settings.Name}";
        Warn(system, path);
        var errors = new ValidationErrors(path);
        var config = system.Settings.Config;
        if (settings.BootstrapNodes == 0 && SettingsWarnings.SectionInOtherCase(config, "akka.smr.regions", settings.Name) is { } other)
            errors.Require(false, "members", "[]", other);

        // An unlisted node counts as one that joins later, so the region would wait forever for the misspelled one.
        if (!isProxy && MemberList.Misspelling(settings.Members, settings.NodeName, system.Provider.DefaultAddress) is { } cause)
            errors.Require(false, "members", string.Join(", ", settings.Members.Select(static member => member.Name)), cause);
        errors.Throw();
    }

    private static void Warn(ActorSystem system, string path)
    {
        SettingsWarnings.Log(system, path, RegionSettings.Reference.GetValue("akka.smr.region"));
        SettingsWarnings.Log(system, $"{path}.group", SmrSettings.Reference.GetValue("akka.smr.group"));
    }
}
