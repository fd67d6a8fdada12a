using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Reports spelling mistakes in a region's settings that no single value shows.</summary>
internal static class RegionMistakes
{
    /// <summary>Logs the warnings about the defaults of all regions.</summary>
    public static void WarnOfDefaults(ActorSystem system) => Warn(system, "akka.smr.region");

    /// <summary>Logs the warnings about one region, and throws if a name or an address is misspelled.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="settings">Complete.</param>
    /// <param name="isProxy">Whether this node only sends requests.</param>
    public static void Check(ExtendedActorSystem system, RegionSettings settings, bool isProxy)
    {
        var path = $"akka.smr.regions.{settings.Name}";
        Warn(system, path);
        var complaints = new ValidationErrors(path);
        var config = system.Settings.Config;
        if (settings.FoundingNodes == 0 && SettingsWarnings.SectionInOtherCase(config, "akka.smr.regions", settings.Name) is { } other)
            complaints.Require(false, "members", "[]", other);

        // A node that is not listed counts as one that joins later, and the region would wait for the listed one for ever.
        if (!isProxy && MemberList.Misspelling(settings.Members, settings.NodeName, system.Provider.DefaultAddress) is { } cause)
            complaints.Require(false, "members", string.Join(", ", settings.Members.Select(static member => member.Name)), cause);
        complaints.Throw();
    }

    private static void Warn(ActorSystem system, string path)
    {
        SettingsWarnings.Log(system, path, RegionSettings.Reference.GetValue("akka.smr.region"));
        SettingsWarnings.Log(system, $"{path}.group", SmrSettings.Reference.GetValue("akka.smr.group"));
    }
}
