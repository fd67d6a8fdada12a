using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Groups;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Manual;

[Trait("Category", "Slow")]
public sealed class ManualTests
{
    [Theory]
    [InlineData("Shop.cs")]
    [InlineData("ShopV2.cs")]
    [Trait("Category", "Quick")]
    public void Manual_shows_the_code_that_is_run(string file)
    {
        var code = File.ReadAllText(Path.Combine(Folder(), file)).Split(".Manual;\n\n")[1];
        var page = File.ReadAllText(Path.Combine(Folder(), "../../../docs/guides/state-on-disk.md"));
        Assert.Contains($"```csharp\n{code}```", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Shop_pages_through_its_stock_before_and_after_the_upgrade() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new Add("tea", 2));
            group.Execute<int>(new Add("rum", 1));
            Assert.Equal([new("rum", 1), new("tea", 2)], group.Query<IReadOnlyList<KeyValuePair<string, int>>>(new Page(null), "n1"));

            group.World["n1"].Kill();
            group.Group.Start("n1", Props.Create<ShopV2>());
            group.Until(() => group.Status("n1").StateMachineVersion == 2);
            Assert.Equal(5, group.Execute<int>(new Add("tea", 3)));
            Assert.Equal([new("tea", 5)], group.Query<IReadOnlyList<KeyValuePair<string, int>>>(new Page("rum"), "n1"));
        },
        members: 1, machine: Props.Create<Shop>());

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
