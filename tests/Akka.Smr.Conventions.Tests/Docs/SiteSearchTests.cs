using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Runs the search of the documentation site in Node.js, with the messages that its pages send.</summary>
[Trait("Category", "Slow")]
public sealed class SiteSearchTests
{
    private const string Script = """
        const pages = [
          { href: 'api/Options.html', title: 'Class Options', summary: 'Sets request-timeout of akka.smr.group.' },
          { href: 'docs/settings.html', title: 'All settings', summary: 'akka.smr.group request-timeout = 4 s, strict-requests = on' },
          { href: 'docs/errors.html', title: 'Errors', summary: 'NoLeader: No leader was found in time. Call WithAggregates<Order>.' },
        ];
        globalThis.fetch = async () => ({ json: async () => pages });
        globalThis.postMessage = answer => console.log(answer.d ? `[${answer.d.map(page => page.title)}]` : answer.e);
        require(process.argv[1]);
        onmessage({ data: { init: {} } }).then(() => process.argv.slice(2).forEach(q => onmessage({ data: { q } })));
        """;

    [NodeFact]
    public async Task Search_finds_full_keys_pasted_errors_and_generic_methods()
    {
        var worker = Repository.PathOf("site/template/public/search-worker.min.js");
        string[] queries =
        [
            "+akka.smr.group.request-timeout", "+strict-requests += +on", "+NoLeader: +No +leader +was +found", "+WithAggregates",
            "+leader +absent", "+=",
        ];

        var result = await new ProcessLauncher("node", ["-e", Script, worker, .. queries]).Run();

        Assert.Equal(
            "index-ready [All settings,Class Options] [All settings] [Errors] [Errors] [] []",
            $"{result.StandardOutput}{result.StandardError}".Trim().ReplaceLineEndings(" "));
    }

    private sealed class NodeFactAttribute : FactAttribute
    {
        public NodeFactAttribute() => Skip = Programs.Find("node") is null ? "Node.js is not installed." : null;
    }
}
