using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Hazards;

public sealed class HazardTests
{
    [Fact]
    public void Every_hazard_is_covered_by_a_test()
    {
        var tests = HazardMap.Read();
        var unanswered = HazardCatalogue.All.Where(hazard => !tests.ContainsKey(hazard.Number)).Select(hazard => hazard.Number);
        Assert.Empty(unanswered);
    }

    [Fact]
    public void No_test_names_a_hazard_that_does_not_exist() =>
        Assert.Empty(HazardMap.Read().Keys.Except(HazardCatalogue.All.Select(hazard => hazard.Number)));

    [Fact]
    public void Committed_hazard_list_matches_the_test_attributes()
    {
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllText(HazardMap.File, HazardMap.Render());
        Assert.Equal(HazardMap.Render(), File.ReadAllText(HazardMap.File));
    }

    /// <summary>The map expects attributes at the start of a line, and a declaration on a later one.</summary>
    [Fact]
    public void Hazard_map_finds_every_attribute_outside_comments()
    {
        var tests = HazardMap.Read();
        var missed =
            from path in HazardMap.Sources
            let file = Path.GetFileNameWithoutExtension(path)
            from attribute in Regex.Matches(File.ReadAllText(path), @"(?<!//.*)\bHazard\(""?(\d+[a-z]?)")
            let number = attribute.Groups[1].Value
            where tests.GetValueOrDefault(number)?.Any(test => test.StartsWith($"{file}.", StringComparison.Ordinal)) != true
            select $"{file}: {number}";

        Assert.Empty(missed);
    }
}
