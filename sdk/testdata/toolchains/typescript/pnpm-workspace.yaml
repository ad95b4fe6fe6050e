packages: [flows, server, web]
injectWorkspacePackages: true
allowBuilds: { esbuild: false } # its program comes as an optional dependency
